//! Dialogs for the summary, short titles, and moving alerts between incidents.

use super::summary::render_stale_notice;
use crate::api::incident::{SetNextStep, SetTitle, UpdateSummary};
use crate::api::related::{MergeIncident, MoveAlert, load_title};
use crate::api::write::{WriteImpact, WriteStand};
use crate::features::note::composer::Composer;
use crate::format::is_long_ago;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest, dialog_button};
use crate::ui::field::{TextField, hidden};
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::prose::Prose;
use crate::ui::raw_text::TextArea;
use crate::ui::reactive::resource;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use crate::ui::time::{short_time, time_ago, use_clock};
use ledger::id::{AnyId, Slug, TimelineEntryId};
use ledger::subjects::alert::transfers::find_movable_alert;
use ledger::text::{Prose as Text, one_line};
use leptos::prelude::*;
use views::investigation::WrittenView;
use views::item_title::describe_stale_summary;
use views::overview::{offer_drafts, status_summary};

/// About three lines of a dialog.
const MAX_ALERT_CHARS: usize = 240;

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    match request.name {
        "update-status" => Some(update_status(request)),
        "edit-impact" | "edit-status" | "edit-next-step" => Some(edit_field(request)),
        "summary" => show_summary(request),
        "rename" => rename(request),
        "merge-incident" => merge_incident(request),
        "move-alert" => move_alert(request),
        "set-aside" => Some(super::set_aside::build_dialog(request.state)),
        _ => None,
    }
}

/// The editor of one text of the summary.
struct Editor {
    label: &'static str,
    text: String,
    is_draft: bool,
    /// A newer draft, which the editor does not start from unless the person chooses it.
    offered: Option<String>,
    warning: Option<String>,
}

impl Editor {
    /// The status, the impact and the next step.
    fn list(request: &DialogRequest<'_>) -> [Self; 3] {
        let summary = status_summary(request.state, request.names, &request.page.me());
        let drafts = offer_drafts(request.state);
        let status =
            summary.status.filter(|_| !starts_from_draft(request) || drafts.status.is_none());
        [
            Self::new("Current status", status, drafts.status, drafts.stale.status),
            Self::new("Impact", summary.impact, drafts.impact, drafts.stale.impact),
            Self::new("Next step", summary.next_step, None, drafts.stale.next_step),
        ]
    }

    fn new(
        label: &'static str,
        written: Option<WrittenView>,
        draft: Option<String>,
        warning: Option<String>,
    ) -> Self {
        // Saving a stale text again would clear its warning, so the editor starts from the new draft.
        let (draft, offered) =
            if warning.is_some() || written.is_none() { (draft, None) } else { (None, draft) };
        let is_draft = draft.is_some();
        let text = draft.or(written.map(|written| written.text.0)).unwrap_or_default();
        Self { label, text, is_draft, offered, warning }
    }

    fn render(self, page: PageContext, name: &'static str) -> AnyView {
        let Self { label, text, is_draft, warning, .. } = self;
        let origin = is_draft.then(|| view! { " " <span class="badge neutral">"Draft"</span> });
        view! {
            <div class="field summary-field">
                <p><b aria-hidden="true">{label}</b> {origin}</p>
                {warning.map(render_stale_notice)}
                <Composer page>
                    <TextArea text={text} {..} name=name rows="2" aria-label=label/>
                </Composer>
            </div>
        }
        .into_any()
    }
}

fn starts_from_draft(request: &DialogRequest<'_>) -> bool {
    request.param("start") == Some("draft")
}

fn update_status(request: &DialogRequest<'_>) -> Dialog {
    let page = request.page;
    let [status, impact, next_step] = Editor::list(request);
    let offer = status.offered.as_deref().map(offer_drafted_status);
    let fields = vec![
        status.render(page, "status"),
        offer.into_any(),
        impact.render(page, "impact"),
        next_step.render(page, "next_step"),
    ];
    // What was typed into the other form must not take the place of the draft.
    let name = if starts_from_draft(request) { "update-drafted-status" } else { "update-status" };
    let form = view! {
        <DialogForm action={Submission::to::<UpdateSummary>()} name submit="Save">
            {fields}
            {dialog_button("Read the incident's description", "link", "incident-details", &[])}
        </DialogForm>
    };
    Dialog::new("Update the status", form)
}

/// The draft has the cause and the latest verdict with its values, so that nobody has to type them again.
fn offer_drafted_status(draft: &str) -> AnyView {
    let link =
        dialog_button("Start from this draft", "link", "update-status", &[("start", "draft")]);
    let text = one_line(draft, usize::MAX);
    view! { <p class="meta"><span class="badge neutral">"Draft"</span> " " {text} " " {link}</p> }
        .into_any()
}

fn edit_field(request: &DialogRequest<'_>) -> Dialog {
    let [status, impact, next_step] = Editor::list(request);
    let (editor, action) = match request.name {
        "edit-impact" => (impact, Submission::to::<WriteImpact>()),
        "edit-status" => (status, Submission::to::<WriteStand>()),
        _ => (next_step, Submission::to::<SetNextStep>()),
    };
    let (page, name) = (request.page, request.name.to_owned());
    let title = format!("Edit {}", editor.label.to_lowercase());
    let form =
        view! { <DialogForm action name submit="Save">{editor.render(page, "text")}</DialogForm> };
    Dialog::new(title, form)
}

fn show_summary(request: &DialogRequest<'_>) -> Option<Dialog> {
    let incident = request.state.incident.as_ref()?;
    let summary = status_summary(request.state, request.names, &request.page.me());
    let chips = Signal::stored(summary.chips);
    let description =
        Some(Text(incident.description.clone())).filter(|text| !text.0.is_empty()).map(|text| {
            view! { <section><h3>"Description"</h3> <Prose text chips/></section> }
        });
    let stale = describe_stale_summary(request.state);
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
    Some(Dialog::new(format!("Rename {}", id.mention()), form))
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
