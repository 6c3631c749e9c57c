//! Everything that limits how far a result can be trusted.

use super::details::find_run;
use crate::features::logs::find_search;
use crate::features::query::refusal::render_reason;
use crate::format::query_end_label;
use crate::ui::absence::render_absence;
use crate::ui::cautions::render_supplier;
use crate::ui::chip::{id_chip, named_item};
use crate::ui::dialog::dialog_button;
use crate::ui::item::context::can_write;
use crate::ui::item::retraction::render_retraction;
use crate::ui::status::{Tone, notice};
use crate::ui::stream_context::StreamContext;
use evidence::query::{QuerySpec, SCAN};
use evidence::reading::RemarkLevel;
use ledger::model::linked_runs::RunLink;
use ledger::rules::Absence;
use leptos::prelude::*;
use views::chip::Chips;
use views::evidence::{AnswerRecord, EvidencePage};
use views::parts::{ResultDisplay, ResultKind};

pub(super) fn render_notices(
    record: &EvidencePage,
    context: StreamContext,
    chips: Signal<Chips>,
) -> Vec<AnyView> {
    let mut notices = Vec::new();
    notices.extend(
        record.fallen.clone().map(|retraction| render_retraction(retraction, chips).into_any()),
    );
    notices.extend(render_supplier(record.id));
    notices.extend(render_problems(&add_search_hint(record)));
    if let Some(absence) = record.shown.absence {
        // Only a query with a window has another one to run over.
        let spec = find_run(record).map(|run| &run.query.ask);
        let (text, dialog, is_allowed) = if spec.is_some_and(QuerySpec::is_calculation) {
            ("Skip the control", "waive-control", absence != Absence::Partial)
        } else {
            (
                "Run a control query",
                "control",
                context.can_query() && !spec.is_some_and(QuerySpec::is_timeless),
            )
        };
        let action = (!absence.holds() && is_allowed && can_write())
            .then(|| dialog_button(text, "link", dialog, &[("item", &record.id.to_string())]));
        notices.push(render_absence(absence, chips, action));
    }
    if let Some(run) = find_run(record) {
        notices.extend(
            run.control_of.map(|id| notice(Tone::Info, ("Control for ", named_item(id, chips)))),
        );
        if run.query.ask.language_key() == SCAN
            && let Some(slug) = use_context::<ledger::id::Slug>()
        {
            let link = view! { <a href=format!("/i/{slug}/changes")>"What changed"</a> };
            notices.push(notice(Tone::Info, (link, " shows the leads of the latest scan.")));
        }
        notices.extend(run.answer.iter().flat_map(|answer| render_remarks(answer, &run.query.ask)));
    }
    notices
}

/// The log explorer has its hints among the notices of a result, which a failed search lacks.
fn add_search_hint(record: &EvidencePage) -> ResultDisplay {
    let mut shown = record.shown.clone();
    if let Some(reason) = &mut shown.reason
        && let Some(query) = find_run(record).and_then(|run| find_search(&run.query))
        && let Some(hint) = query.search.find_hint()
    {
        reason.todo = format!("{hint} {}", reason.todo);
    }
    shown
}

pub(super) fn render_link(link: RunLink) -> AnyView {
    let (text, id) = match link {
        RunLink::ProbeOf(id) => ("Supporting request for ", id),
        RunLink::BaselineOf(id) => ("Baseline for ", id),
    };
    notice(Tone::Info, (text, id_chip(id)))
}

/// Failure, cancellation, missing parts and truncation.
pub(crate) fn render_problems(display: &ResultDisplay) -> Vec<AnyView> {
    let mut notices = Vec::new();
    notices.extend(display.reason.clone().map(|reason| render_reason("Query failed", reason)));
    if let ResultKind::Ended { how, why } = &display.sign {
        let text = format!("{}, {why}", query_end_label(*how));
        notices.push(render_labelled(Tone::Neutral, "No result", text.trim_end_matches(", ")));
    }
    if !display.missing.is_empty() {
        notices.push(render_labelled(Tone::Warning, "Partial result", &display.missing.join("; ")));
    }
    notices.extend(
        display.truncated.iter().map(|text| render_labelled(Tone::Warning, "Truncated", text)),
    );
    notices
}

fn render_remarks(answer: &AnswerRecord, spec: &QuerySpec) -> impl Iterator<Item = AnyView> {
    let remarks = answer.summary.remarks.iter();
    let remarks = remarks.filter(move |remark| !remark.is_obsolete_for(spec.text()));
    let remarks = remarks.map(move |remark| match remark.level {
        RemarkLevel::Warning => render_labelled(Tone::Warning, "Warning", &remark.text),
        // Every reply has these, so boxes would outshout the warnings.
        RemarkLevel::Info if spec.is_tool_call() => {
            view! { <p class="meta reply-note">{remark.text.clone()}</p> }.into_any()
        }
        RemarkLevel::Info => render_labelled(Tone::Neutral, "Note", &remark.text),
    });
    let late = "it arrived after the query ended or the incident was closed.";
    remarks.chain(answer.late.then(|| render_labelled(Tone::Warning, "Late result", late)))
}

fn render_labelled(tone: Tone, label: &str, text: &str) -> AnyView {
    notice(tone, view! { <b>{format!("{label}: ")}</b> {text.to_owned()} })
}
