//! Dialogs for the summary, short titles and solo mode.

use crate::api::incident::{SetNextStep, SetTitle, StartSolo};
use crate::api::write::{WriteImpact, WriteStand};
use crate::features::note::composer::Composer;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{TextField, hidden};
use crate::ui::list::CollectView;
use crate::ui::prose::Prose;
use crate::ui::raw_text::TextArea;
use crate::ui::submission::Submission;
use crate::ui::time::short_time;
use ledger::id::AnyId;
use ledger::text::Prose as Text;
use ledger::view::drafts::draft_summary;
use ledger::view::overview::status_summary;
use leptos::prelude::*;

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    let (label, action) = match request.name {
        "edit-impact" => ("Impact", Submission::to::<WriteImpact>()),
        "edit-status" => ("Current status", Submission::to::<WriteStand>()),
        "edit-next-step" => ("Next step", Submission::to::<SetNextStep>()),
        "summary" => return show_summary(request),
        "rename" => return rename(request),
        "start-solo" => return Some(start_solo()),
        _ => return None,
    };
    let (page, name) = (request.page, request.name.to_owned());
    let summary = status_summary(request.state, request.names, &page.me());
    let drafts = draft_summary(request.state);
    let (written, draft) = match request.name {
        "edit-impact" => (summary.impact, drafts.impact),
        "edit-status" => (summary.status, drafts.status),
        _ => (summary.next_step, drafts.next_step),
    };
    let text = written.map(|written| written.text.0).or(draft).unwrap_or_default();
    let form = view! {
        <DialogForm action name submit="Save">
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
    let fields = [
        ("Impact", summary.impact),
        ("Current status", summary.status),
        ("Next step", summary.next_step),
    ];
    let fields = fields.into_iter().filter_map(|(title, written)| {
        let written = written?;
        let byline = view! { {written.by.name} " · " {short_time(written.at)} };
        Some(view! {
            <section>
                <h3>{title} " " <span class="meta">{byline}</span></h3>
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

fn start_solo() -> Dialog {
    let form = view! {
        <DialogForm action={Submission::to::<StartSolo>()} name="start-solo" submit="Work solo">
            <p>"You take the unassigned streams and run their queries yourself."</p>
            <p>"Your findings are marked as unreviewed until someone else confirms them."</p>
        </DialogForm>
    };
    Dialog::new("Work solo", form)
}
