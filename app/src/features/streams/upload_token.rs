//! Tokens with which machines without a browser add files to this stream: shown once, made on request, revoked together.

use crate::api::upload::{EndUploadTokens, MakeUploadToken};
use crate::ui::error::FormError;
use crate::ui::field::{CopyField, use_hydrated};
use crate::ui::form::form_error;
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use crate::ui::time::{Form, TimeOf};
use ledger::id::Slug;
use leptos::prelude::*;

/// How long a token can be good: hours, and in words.
const LIVES: [(&str, &str); 4] =
    [("2", "2 hours"), ("24", "1 day"), ("168", "7 days"), ("720", "30 days")];

/// The buttons, then the lines to copy. What they make is an answer to look at, so they need the browser's code.
#[component]
pub fn UploadToken() -> impl IntoView {
    let desk = expect_context::<Desk>();
    let slug = StoredValue::new(expect_context::<Slug>());
    let hydrated = use_hydrated();
    let make = Sending::to::<MakeUploadToken>();
    let end = Sending::to::<EndUploadTokens>();
    let hours = RwSignal::new("2".to_owned());
    // What was revoked is shown no longer.
    let token = move || {
        make.value.get().and_then(Result::ok).filter(|_| !matches!(end.value.get(), Some(Ok(_))))
    };
    let send_make = move |_| {
        make.value.set(None);
        end.value.set(None);
        make.send(&[
            ("slug", &slug.get_value().0),
            ("stream", &desk.stream.get_value().0),
            ("hours", &hours.get_untracked()),
        ]);
    };
    let send_end = move |_| {
        end.send(&[("slug", &slug.get_value().0), ("stream", &desk.stream.get_value().0)]);
    };
    let ended = move || match end.value.get() {
        Some(Ok(0)) => Some("There were no valid tokens.".to_owned()),
        Some(Ok(1)) => Some("Revoked 1 token.".to_owned()),
        Some(Ok(count)) => Some(format!("Revoked {count} tokens.")),
        _ => None,
    };
    view! {
        <Show when=move || hydrated.get() && !desk.reads_only.get()>
            <details class="edit">
                <summary>"Add files from another machine"</summary>
                <p class="meta">
                    "For dumps and tool output from machines without a browser, and for pipelines that report every deploy. A token can only add to this stream and mark its open entries as ended."
                </p>
                <label>
                    "Good for" <select on:change=move |event| hours.set(event_target_value(&event))>
                        {LIVES.map(|(hours, words)| view! { <option value=hours>{words}</option> }).collect_view()}
                    </select>
                </label>
                <div class="tools">
                    <button type="button" on:click=send_make>
                        "Make a token"
                    </button>
                    <button type="button" on:click=send_end>
                        "Revoke all tokens of this stream"
                    </button>
                </div>
                <FormError error=form_error(make)/>
                <FormError error=form_error(end)/>
                <p class="meta" role="status">{ended}</p>
                {move || {
                    token()
                        .map(|token| {
                            view! {
                                <p>"Good until " <TimeOf at=token.expires form=Form::Full/> ", or until it is revoked."</p>
                                <CopyField text=Signal::stored(token.curl) what="the curl line" rows=3/>
                                <CopyField text=Signal::stored(token.command) what="the inquest line" rows=2/>
                                <p class="meta">
                                    "To put a deployment on the timeline from a script. If it was earlier, begin the text with its time: 2026-09-10T13:18:00Z."
                                </p>
                                <CopyField text=Signal::stored(token.change) what="the line for a change" rows=3/>
                                <p class="meta">"To put alerts on the timeline, add this Alertmanager receiver:"</p>
                                <CopyField text=Signal::stored(token.alerts) what="the receiver" rows=4/>
                            }
                        })
                }}
            </details>
        </Show>
    }
}
