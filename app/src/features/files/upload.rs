//! A file from this machine: sent as it is, kept as evidence.

use crate::layout::frame::PageContext;
use crate::ui::field::{stream_options, use_hydrated};
use crate::ui::form::{CommandSeed, command_id};
use crate::ui::stream_context::Desk;
use ledger::id::Slug;
use leptos::html;
use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::{File, RequestInit, Response};

/// Takes a file. Before the browser's code has loaded it could not be sent with a command id, so it is not shown.
#[component]
pub fn FileField(
    /// The page, where the stream is still to be chosen; none: it is the stream of the desk. From there the way leads on to the file's entries.
    #[prop(optional)]
    choose: Option<PageContext>,
) -> impl IntoView {
    let desk = expect_context::<Desk>();
    let slug = expect_context::<Slug>();
    let hydrated = use_hydrated();
    let seed = use_context::<CommandSeed>().map_or_else(String::new, |seed| seed.0);
    let said = RwSignal::new(String::new());
    let added = RwSignal::new(0_u64);
    let input = NodeRef::<html::Input>::new();
    let taken_at = NodeRef::<html::Input>::new();
    let first = choose.and_then(|page| {
        page.streams.with_untracked(|streams| streams.first().map(|(key, _)| key.0.clone()))
    });
    let stream =
        RwSignal::new(first.unwrap_or_else(|| desk.stream.with_value(|stream| stream.0.clone())));
    let add = move |_| {
        let Some(file) = input.get().and_then(|input| input.files()).and_then(|files| files.get(0))
        else {
            said.set("Choose a file first.".to_owned());
            return;
        };
        let name = js_sys::encode_uri_component(&file.name());
        let time = js_sys::encode_uri_component(
            &taken_at.get().map(|input| input.value()).unwrap_or_default(),
        );
        let command = command_id(&seed, "file", added.get_untracked());
        let page = format!("/i/{slug}");
        let address = format!(
            "{page}/s/{}/upload?name={name}&taken_at={time}&command_id={command}",
            stream.get_untracked()
        );
        said.set("Sending the file.".to_owned());
        spawn_local(async move {
            said.set(match send(&address, &file).await {
                Ok(id) => {
                    added.update(|added| *added += 1);
                    if choose.is_some() {
                        let _ = window().location().set_href(&format!("{page}/{id}#timeline"));
                    }
                    format!("Added as {id}.")
                }
                Err(why) => format!("The file was not added: {why} Send it again."),
            });
        });
    };
    let pick = move |page: PageContext| {
        let options = stream_options(page.streams);
        view! { <label>"Stream" <select on:change=move |event| stream.set(event_target_value(&event))>{options}</select></label> }
    };
    view! {
        <Show when=move || hydrated.get()>
            <label>"File, at most 32 MiB" <input type="file" node_ref=input/></label>
            <label>"Taken at, UTC " <input type="text" node_ref=taken_at autocomplete="off" placeholder="optional"/></label>
            {choose.map(pick)}
            <div class="tools">
                <button type="button" on:click=add.clone()>"Add as evidence"</button>
            </div>
            <p class="meta" role="status">{said}</p>
        </Show>
    }
}

/// Sends a file or a picture and gives the id it got; an error is a sentence.
pub async fn send(address: &str, file: &File) -> Result<String, String> {
    let request = RequestInit::new();
    request.set_method("POST");
    request.set_body(file);
    let answer = JsFuture::from(window().fetch_with_str_and_init(address, &request)).await;
    let answer = answer
        .ok()
        .and_then(|answer| answer.dyn_into::<Response>().ok())
        .ok_or("the server was not reached.")?;
    let text = match answer.text() {
        Ok(text) => {
            JsFuture::from(text).await.ok().and_then(|text| text.as_string()).unwrap_or_default()
        }
        Err(_) => String::new(),
    };
    let first = text.lines().next().unwrap_or_default().to_owned();
    if answer.ok() {
        Ok(first)
    } else {
        Err(format!("the server answered {}: {first}", answer.status()))
    }
}
