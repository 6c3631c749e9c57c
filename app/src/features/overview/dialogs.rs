//! Dialogs for the summary, short titles, and moving alerts between incidents.

use super::summary::render_stale_notice;
use crate::api::incident::{SetNextStep, SetTitle};
use crate::api::related::{MergeIncident, MoveAlert, load_title};
use crate::api::write::{WriteImpact, WriteStand};
use crate::features::note::composer::Composer;
use crate::format::is_long_ago;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{TextField, hidden};
use crate::ui::list::CollectView;
use crate::ui::prose::Prose;
use crate::ui::raw_text::TextArea;
use crate::ui::reactive::resource;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use crate::ui::time::{short_time, time_ago, use_clock};
use ledger::id::{AnyId, Slug, TimelineEntryId};
use ledger::model::transfers::find_movable_alert;
use ledger::rules::drafts::draft_summary;
use ledger::rules::stale::check_live_summary;
use ledger::text::{Prose as Text, one_line};
use ledger::view::overview::status_summary;
use leptos::prelude::*;

/// About three lines of a dialog.
const MAX_ALERT_CHARS: usize = 240;

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    let (label, action) = match request.name {
        "edit-impact" => ("Impact", Submission::to::<WriteImpact>()),
        "edit-status" => ("Current status", Submission::to::<WriteStand>()),
        "edit-next-step" => ("Next step", Submission::to::<SetNextStep>()),
        "summary" => return show_summary(request),
        "rename" => return rename(request),
        "merge-incident" => return merge_incident(request),
        "move-alert" => return move_alert(request),
        "set-aside" => return Some(super::set_aside::build_dialog(request.state)),
        _ => return None,
    };
    let (page, name) = (request.page, request.name.to_owned());
    let summary = status_summary(request.state, request.names, &page.me());
    let drafts = draft_summary(request.state);
    let (written, draft, warning) = match request.name {
        "edit-impact" => (summary.impact, drafts.impact, drafts.stale.impact),
        "edit-status" => (summary.status, drafts.status, drafts.stale.status),
        _ => (summary.next_step, drafts.next_step, drafts.stale.next_step),
    };
    let written = written.map(|written| written.text.0);
    // Saving a stale text again would clear its warning, so the editor starts from the new draft.
    let text = if warning.is_some() { draft.or(written) } else { written.or(draft) };
    let text = text.unwrap_or_default();
    let warning = warning.map(render_stale_notice);
    let form = view! {
        <DialogForm action name submit="Save">
            {warning}
            <Composer page>
                <TextArea text={text} {..} name="text" rows="4" aria-label=label/>
            </Composer>
        </DialogForm>
    };
    Some(Dialog::new(format!("Edit {}", label.to_lowercase()), form))
}

fn show_summary(request: &DialogRequest<'_>) -> Option<Dialog> {
    let incident = request.state.incident.as_ref()?;
    let summary = status_summary(request.state, request.names, &request.page.me());
    let chips = Signal::stored(summary.chips);
    let description =
        Some(Text(incident.description.clone())).filter(|text| !text.0.is_empty()).map(|text| {
            view! { <section><h3>"Description"</h3> <Prose text chips/></section> }
        });
    let stale = check_live_summary(request.state);
    let fields = [
        ("Impact", summary.impact, stale.impact),
        ("Current status", summary.status, stale.status),
        ("Next step", summary.next_step, stale.next_step),
    ];
    let fields = fields.into_iter().filter_map(|(title, written, warning)| {
        let written = written?;
        let at = written.at;
        let has_age = !is_long_ago(at, use_clock().get_untracked());
        let age = has_age.then(|| view! { ", " {time_ago(at)} });
        let byline = view! { {written.by.name} " · " {short_time(at)} {age} };
        Some(view! {
            <section>
                <h3>{title} " " <span class="meta">{byline}</span></h3>
                {warning.map(render_stale_notice)}
                <Prose text=written.text chips/>
            </section>
        })
    });
    let content = view! {
        <div class="card-body stack" tabindex="0">{description} {fields.collect_view()}</div>
    };
    Some(Dialog::new("Incident summary", content).wide())
}

fn rename(request: &DialogRequest<'_>) -> Option<Dialog> {
    let id: AnyId = request.parse("item").filter(|id| request.state.has(*id))?;
    let value = request.state.title(id).unwrap_or_default().to_owned();
    let form = view! {
        <DialogForm action={Submission::to::<SetTitle>()} name=format!("rename-{id}") submit="Save">
            {hidden("id", id)}
            <TextField name="title" label="Short title" value/>
        </DialogForm>
    };
    Some(Dialog::new(format!("Rename {id}"), form))
}

fn merge_incident(request: &DialogRequest<'_>) -> Option<Dialog> {
    let other = Slug(request.param("other")?.to_owned());
    let field = hidden("other", other.0.clone());
    let title = resource(|| (), move |()| load_title(other.clone()));
    let name =
        move || title.get().and_then(Result::ok).unwrap_or_else(|| "the other incident".into());
    let form = view! {
        <DialogForm action={Submission::to::<MergeIncident>()} name="merge-incident" submit="Merge">
            {field}
            <p>
                "The alerts of " <b><Suspense>{name}</Suspense></b>
                " move here, with their later notifications. That incident closes with a link to this \
                 one, and keeps its notes and evidence."
            </p>
        </DialogForm>
    };
    Some(Dialog::new("Merge into this incident", form))
}

fn move_alert(request: &DialogRequest<'_>) -> Option<Dialog> {
    const TITLE: &str = "Move to its own incident";
    let entry = request.state.moments.get(&request.parse::<TimelineEntryId>("item")?)?;
    if let Err(refusal) = find_movable_alert(request.state, entry.id) {
        let text = format!("This alert cannot be moved, because {}. {}", refusal.why, refusal.todo);
        let body = view! { <div class="card-body">{notice(Tone::Info, text)}</div> };
        return Some(Dialog::new(TITLE, body));
    }
    let (id, text) = (entry.id, one_line(&entry.text, MAX_ALERT_CHARS));
    let form = view! {
        <DialogForm action={Submission::to::<MoveAlert>()} name="move-alert" submit="Move">
            {hidden("entry", id)}
            <p><b>{text}</b></p>
            <p>"A new incident opens for this alert, and gets its later notifications."</p>
        </DialogForm>
    };
    Some(Dialog::new(TITLE, form))
}
