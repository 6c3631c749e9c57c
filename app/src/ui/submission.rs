//! Submits forms to server functions.
//!
//! Leptos's own actions generate code for each server function, which would be a third of the wasm.
//! This module generates it once per response type.

use super::error::describe;
use super::form::NEXT_VERSION;
use super::reactive::spawn_local;
use super::toast::Toasts;
use crate::api::codec::from_json;
use crate::live::{Live, Past};
use futures::future::{AbortHandle, abortable};
use ledger::id::AnyId;
use ledger::model::command::CommandResult;
use leptos::ev::SubmitEvent;
use leptos::prelude::*;
use leptos::server::ServerActionError;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::{
    AbortController, FormData, Headers, HtmlFormElement, RequestInit, Response, UrlSearchParams,
};
use serde::de::DeserializeOwned;
use server_fn::ServerFn;
use server_fn::error::ServerFnUrlError;
use server_fn::redirect::REDIRECT_HEADER;
use service_types::error::ApiError;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::sync::atomic::Ordering;
use wasm_bindgen_futures::JsFuture;

/// A server function and the state of its last call.
pub struct Submission<Out: 'static> {
    pub url: &'static str,
    pub value: RwSignal<Option<Result<Out, ApiError>>>,
    /// The number of completed calls.
    pub version: RwSignal<usize>,
    pub pending: RwSignal<bool>,
    /// Nothing is sent while the page shows an earlier time.
    past: Option<Past>,
    last_call: StoredValue<Option<AbortHandle>>,
}

impl<Out> Clone for Submission<Out> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<Out> Copy for Submission<Out> {}

impl<Out: DeserializeOwned + Send + Sync + 'static> Submission<Out> {
    pub fn to<F: ServerFn<Output = Out, Error = ApiError>>() -> Self {
        Self::at(F::url(), F::PATH)
    }

    /// `Out` must be readable from the JSON of the function's response.
    pub(crate) fn at(url: &'static str, path: &str) -> Self {
        // A refused submission without JavaScript returns with the error in the URL.
        let refused = use_context::<ServerActionError>().filter(|error| error.path() == path);
        let value = refused.map(|error| Err(ServerFnUrlError::<ApiError>::decode_err(error.err())));
        Self {
            url,
            value: RwSignal::new(value),
            version: RwSignal::new(0),
            pending: RwSignal::new(false),
            past: use_context::<Live>().map(|live| live.past),
            last_call: StoredValue::new(None),
        }
    }

    /// Submits the event's form without leaving the page.
    pub fn submit(self, event: &SubmitEvent) {
        self.submit_then(event, |_| ());
    }

    /// Like [`Self::submit`], and calls `then` on success, even if the form is gone by then.
    pub fn submit_then(self, event: &SubmitEvent, then: impl FnOnce(&Out) + 'static) {
        if let Some(fields) = take_fields(event) {
            self.send_encoded(add_form_query(self.url, event), fields.to_string().into(), then);
        }
    }

    pub fn send(self, fields: &[(&str, &str)]) {
        self.send_then(fields, |_| ());
    }

    pub(crate) fn send_then(self, fields: &[(&str, &str)], then: impl FnOnce(&Out) + 'static) {
        let encode = |text: &str| String::from(js_sys::encode_uri_component(text));
        let pairs: Vec<String> =
            fields.iter().map(|(name, value)| format!("{name}={}", encode(value))).collect();
        self.send_encoded(self.url.to_owned(), pairs.join("&"), then);
    }

    /// Disconnects the pending call, which the server may already have finished.
    pub(crate) fn cancel(self) {
        if let Some(call) = self.last_call.get_value() {
            call.abort();
        }
    }

    fn send_encoded(self, url: String, fields: String, then: impl FnOnce(&Out) + 'static) {
        if self.past.is_some_and(|past| past.at.with_untracked(Option::is_some)) {
            return;
        }
        self.pending.set(true);
        let (call, handle) = abortable(async move { post(&url, &fields).await });
        self.last_call.try_set_value(Some(handle));
        spawn_local(async move {
            let Ok(response) = call.await else {
                let _ = self.pending.try_set(false);
                return;
            };
            let response = response.and_then(|text| {
                from_json(&text).map_err(|error| ApiError::Unreached {
                    detail: format!("invalid response: {error}"),
                })
            });
            if let Ok(output) = &response {
                then(output);
            }
            // The page may have been disposed meanwhile.
            let _ = self.value.try_set(Some(response));
            let _ = self.version.try_update(|version| *version += 1);
            let _ = self.pending.try_set(false);
        });
    }
}

impl Submission<CommandResult> {
    /// The first item that the last call created.
    pub fn created_id(self) -> Option<AnyId> {
        self.value.with(|value| value.as_ref()?.as_ref().ok()?.ids.first().copied())
    }
}

/// Submits a form that has no place of its own for a result. Each call is a new command.
pub(crate) fn submit_with_toast(url: &'static str, event: &SubmitEvent, toasts: Toasts) {
    let Some(fields) = take_fields(event) else { return };
    extend_command_id(&fields, &NEXT_VERSION.fetch_add(1, Ordering::Relaxed).to_string());
    spawn_local(async move {
        match post(url, &String::from(fields.to_string())).await {
            Ok(_) => toasts.confirm(None),
            Err(error) => toasts.warn(format!("{} {}", describe(&error), error.hint())),
        }
    });
}

/// Adds the query string of the form's `action`, which names its [base](super::form_base).
fn add_form_query(url: &str, event: &SubmitEvent) -> String {
    let action = event_target::<HtmlFormElement>(event).get_attribute("action").unwrap_or_default();
    action.split_once('?').map_or_else(|| url.to_owned(), |(_, query)| format!("{url}?{query}"))
}

/// Cancels the browser's submission and returns the fields it would have sent.
fn take_fields(event: &SubmitEvent) -> Option<UrlSearchParams> {
    if event.default_prevented() {
        return None;
    }
    event.prevent_default();
    let form: HtmlFormElement = event.target()?.dyn_into().ok()?;
    let data = FormData::new_with_form(&form).ok()?;
    let fields = UrlSearchParams::new_with_str_sequence_sequence(&data).ok()?;
    if let Some(button) = event.submitter()
        && let (Some(name), Some(value)) =
            (button.get_attribute("name"), button.get_attribute("value"))
    {
        fields.append(&name, &value);
        // Different buttons of one form send different commands. A value may be any text, and an ID
        // may not.
        let hash = BuildHasherDefault::<DefaultHasher>::default().hash_one(value);
        extend_command_id(&fields, &format!("{hash:x}"));
    }
    Some(fields)
}

fn extend_command_id(fields: &UrlSearchParams, suffix: &str) {
    if let Some(id) = fields.get("command_id") {
        fields.set("command_id", &format!("{id}-{suffix}"));
    }
}

/// Ends a request when nobody waits for it any more.
struct AbortOnDrop(AbortController);

impl Drop for AbortOnDrop {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// Returns the body of a successful response.
async fn post(url: &str, fields: &str) -> Result<String, ApiError> {
    let unreached = |detail: &str| ApiError::Unreached { detail: detail.to_owned() };
    let request = RequestInit::new();
    let abort = AbortController::new().ok().map(AbortOnDrop);
    request.set_signal(abort.as_ref().map(|abort| abort.0.signal()).as_ref());
    request.set_method("POST");
    request.set_body(&fields.into());
    if let Ok(headers) = Headers::new() {
        // Both headers are valid, so this cannot fail.
        let _ = headers.set("accept", "application/json");
        let _ = headers.set("content-type", "application/x-www-form-urlencoded");
        request.set_headers(&headers);
    }
    let response = JsFuture::from(window().fetch_with_str_and_init(url, &request)).await;
    let response = response
        .ok()
        .and_then(|response| response.dyn_into::<Response>().ok())
        .ok_or_else(|| unreached("no response"))?;
    let text = match response.text() {
        Ok(text) => JsFuture::from(text).await.ok().and_then(|text| text.as_string()),
        Err(_) => None,
    };
    let text = text.ok_or_else(|| unreached("the response was cut off"))?;
    if !response.ok() {
        return Err(from_json(&text)
            .unwrap_or_else(|_| unreached(&format!("status {}", response.status()))));
    }
    if response.headers().has(REDIRECT_HEADER).unwrap_or(false)
        && let Ok(Some(location)) = response.headers().get("location")
    {
        // A redirect changes the user or the incident, which needs a full page load.
        let _ = window().location().set_href(&location);
    }
    Ok(text)
}
