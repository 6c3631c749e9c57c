//! Tokens that let scripts add files, changes and alerts to one stream.

use crate::api::upload::{EndUploadTokens, MakeUploadToken};
use crate::ui::error::FormError;
use crate::ui::field::{CopyField, SelectField, hidden, options};
use crate::ui::form::{CommandForm, form_error};
use crate::ui::submission::Submission;
use evidence::display::format_count;
use ledger::id::{Slug, StreamKey};
use leptos::prelude::*;
use service_types::records::UploadToken;

const LIFETIMES: [(&str, &str); 4] =
    [("2", "2 hours"), ("24", "1 day"), ("168", "7 days"), ("720", "30 days")];

#[component]
pub(super) fn UploadTokenForm(stream: StreamKey) -> impl IntoView {
    let slug = expect_context::<Slug>();
    let create = Submission::to::<MakeUploadToken>();
    let revoke = Submission::to::<EndUploadTokens>();
    let stream_field = hidden("stream", &stream);
    let revoke_all = move |_| {
        create.value.set(None);
        revoke.send(&[("slug", &slug.0), ("stream", &stream.0)]);
    };
    let revoked = move || {
        let count = revoke.value.get()?.ok().filter(|_| create.value.read().is_none())?;
        Some(format!("Revoked {}.", format_count(count, "token")))
    };
    view! {
        <div class="card-body stack">
            <p>"A token lets a script add files, changes and alerts to this stream."</p>
            <CommandForm action=create name="upload-token">
                {stream_field}
                <div class="stack needs-script">
                    <SelectField name="hours" label="Expires after" options=options(&LIFETIMES)/>
                    <div class="cluster">
                        <button class="button primary">"Create token"</button>
                        <button type="button" class="button" on:click=revoke_all>
                            "Revoke all tokens"
                        </button>
                        <span class="meta" role="status">{revoked}</span>
                    </div>
                </div>
            </CommandForm>
            <FormError error=form_error(revoke)/>
            {move || create.value.get()?.ok().map(render_snippets)}
        </div>
    }
}

fn render_snippets(token: UploadToken) -> AnyView {
    let snippets = [
        ("Upload with curl", token.curl),
        ("Upload with inquest", token.command),
        ("Record a change", token.change),
        ("Alertmanager receiver", token.alerts),
    ]
    .map(|(what, text)| view! { <h3>{what}</h3> <CopyField text what rows=3/> });
    let expiry = format!("Shown only once. Expires {} UTC.", token.expires.day_time());
    view! { <p class="meta">{expiry}</p> {snippets} }.into_any()
}
