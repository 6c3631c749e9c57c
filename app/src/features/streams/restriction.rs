//! Shows and changes the mode of a stressed or paused source.

use crate::api::restrictions::{SetSourceMode, read_restriction};
use crate::live::live_view;
use crate::ui::dialog::{Dialog, DialogForm, dialog_button};
use crate::ui::field::{RadioGroup, TextField, hidden, options};
use crate::ui::icon::{Icon, icon};
use crate::ui::page::PageContext;
use crate::ui::reload::reloading;
use crate::ui::submission::Submission;
use ledger::id::StreamKey;
use ledger::model::event::SourceMode;
use ledger::model::state::State;
use leptos::prelude::*;
use service_types::records::SourceDescription;
use service_types::restrictions::SourceRestriction;

/// Reloads when this incident changes the mode, or another one changes the source's limits.
pub(super) fn follow_restriction(
    page: PageContext,
    stream: StreamKey,
    source: Memo<SourceDescription>,
    initial: SourceRestriction,
) -> Memo<SourceRestriction> {
    let limits = Memo::new(move |_| source.read().limits.clone());
    let own_changes = live_view(0, |incident| Some(incident.state.lifecycle.len()));
    reloading(initial, move || {
        limits.with(|_| ());
        own_changes.with(|_| ());
        read_restriction(page.slug(), stream.clone())
    })
}

pub(super) fn render_restriction(
    page: PageContext,
    stream: StreamKey,
    source: Memo<SourceDescription>,
    restriction: Memo<SourceRestriction>,
) -> AnyView {
    let notice = move || {
        let restriction = restriction.get();
        let is_own = restriction.reasons.iter().any(|reason| reason.slug == page.slug());
        let change = (is_own && page.coordinates())
            .then(|| dialog_button("Change", "button", "source-mode", &[("stream", &stream.0)]));
        restriction_notice(&source.read_untracked().name, restriction, change)
    };
    let notes = source.read_untracked().notes.clone();
    let notes = notes.map(|notes| view! { <p class="meta">{notes}</p> });
    view! { {notice} {notes} }.into_any()
}

pub(crate) fn restriction_notice(
    source: &str,
    restriction: SourceRestriction,
    action: Option<AnyView>,
) -> Option<AnyView> {
    let (class, symbol, effect) = match restriction.mode {
        SourceMode::Normal => return None,
        SourceMode::Stressed => {
            ("notice warning", Icon::Warn, "Aggregations only, up to 1 hour, one at a time.")
        }
        SourceMode::Paused => ("notice danger", Icon::Stop, "No queries are sent."),
    };
    let heading = format!("{source} is {}. ", restriction.mode.as_str());
    let reasons = restriction.reasons.into_iter().map(|reason| {
        let href = format!("/i/{}", reason.slug);
        view! { <br/> {reason.text} " " <a class="link" href=href>{reason.title}</a> }
    });
    let notice = view! {
        <div class=class role="status" aria-label="Source restriction">
            {icon(symbol)}
            <p><b>{heading}</b> {effect} {reasons.collect_view()}</p>
            {action}
        </div>
    };
    Some(notice.into_any())
}

pub(super) fn change_mode(state: &State, source: String) -> Dialog {
    let is_restricted = state.source_mode(&source) != SourceMode::Normal;
    let mut options = options(&[
        ("stressed", "Stressed: aggregations only, up to 1 hour, one at a time"),
        ("paused", "Paused: no queries"),
    ]);
    if is_restricted {
        options.insert(0, ("normal".to_owned(), "Normal: lift the restriction".to_owned()));
    }
    let value = if is_restricted { "normal" } else { "stressed" };
    let title = format!("Protect {source}");
    let form = view! {
        <DialogForm action={Submission::to::<SetSourceMode>()} name="source-mode" submit="Apply">
            {hidden("source", source)}
            <RadioGroup name="mode" label="Mode" options value/>
            <TextField name="why" label="Reason" required={!is_restricted}/>
            <p class="meta">"Applies to all incidents, at most until this one is resolved."</p>
        </DialogForm>
    };
    Dialog::new(title, form)
}
