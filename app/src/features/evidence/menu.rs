//! The actions on a piece of evidence.

use super::details::find_run;
use super::result::has_result;
use super::tally;
use crate::api::calculations::RunCalculation;
use crate::api::write::{AnswerQuestion, RunQuery};
use crate::features::charts::menu::build_pin_item;
use crate::features::logs::build_repeat;
use crate::ui::item::annotations::pin_menu_item;
use crate::ui::item::context::{can_write, item_url};
use crate::ui::menu::MenuItem;
use crate::ui::query_fields::Fields;
use crate::ui::stream_context::StreamContext;
use evidence::query::Query;
use ledger::id::{EvidenceId, QuestionId, Slug, StreamKey};
use ledger::model::event::{Material, Pin};
use leptos::prelude::*;
use server_fn::ServerFn;
use service_types::records::{ResultContent, ResultView};
use views::evidence::{EvidenceBody, EvidencePage};
use views::parts::ResultKind;

/// `is_pinned` says whether the evidence is on the overview.
pub(super) fn list_actions(
    record: &EvidencePage,
    result: Option<&ResultView>,
    context: StreamContext,
    is_pinned: bool,
) -> Vec<MenuItem> {
    let dialog = |text, name| MenuItem::item_dialog(text, name, record.id);
    let is_usable = can_write() && has_result(&record.shown) && record.fallen.is_none();
    let mut items = Vec::new();
    match find_run(record).filter(|_| can_write()) {
        // Its own form repeats a comparison with the episodes.
        Some(run) if run.query.ask.is_tally() => {}
        Some(run) if run.query.ask.is_calculation() => {
            items.extend(list_calculation_actions(record))
        }
        // Its own page repeats a scan.
        Some(run) if run.query.ask.language_key() == service_types::changes::NAME => {}
        Some(run) if context.can_query() => items.extend(list_query_actions(record, &run.query)),
        _ => {}
    }
    if is_usable {
        items.extend(list_uses(record));
    }
    // A chart is pinned from its own menu.
    if can_write() && result.is_some_and(|view| matches!(view.holds, ResultContent::Picture { .. }))
    {
        items.push(build_pin_item(&Pin { evidence: record.id, view: String::new() }, is_pinned));
    }
    items.extend(result.into_iter().flat_map(list_exports));
    items.push(MenuItem::copy_link(item_url(record.id)));
    items.extend(is_usable.then(|| dialog("Retract…", "retract").danger()));
    let can_redact = can_write() && context.me.read().coordinates && record.raw.is_some();
    items.extend(can_redact.then(|| dialog("Redact…", "redact").danger()));
    items
}

fn list_query_actions(record: &EvidencePage, query: &Query) -> Vec<MenuItem> {
    let stream = &record.stream.key;
    let question = record.question.as_ref().map(|(id, _)| *id);
    let question = question.filter(|id| record.open.iter().any(|row| row.id == *id));
    let url =
        format!("/i/{}/s/{stream}{}", expect_context::<Slug>(), Fields::of(query).to_url(question));
    let is_finished = record.shown.sign != ResultKind::Pending;
    let (edit, rerun) = match query.ask.exploration() {
        Some(_) if query.ask.kql().is_some() => ("Edit query", build_repeat(record.id, query)),
        Some(_) => ("Edit as Query DSL", build_repeat(record.id, query)),
        None => ("Edit query", Some(build_rerun(record.id, stream, query, question))),
    };
    let mut items = vec![MenuItem::link(edit, format!("{url}&e={}", record.id))];
    items.extend(rerun.filter(|_| is_finished));
    if has_result(&record.shown) && !query.ask.is_timeless() {
        items.push(MenuItem::item_dialog("Compare time ranges", "compare", record.id));
        items.push(MenuItem::item_dialog("Watch", "watch", record.id));
    }
    items
}

fn list_calculation_actions(record: &EvidencePage) -> [MenuItem; 2] {
    let id = record.id.to_string();
    let fields = [("stream", record.stream.key.0.as_str()), ("rerun_of", id.as_str())];
    [
        MenuItem::link("Edit SQL", calculation_url("edit", record.id)),
        MenuItem::command("Run again", RunCalculation::url(), &fields),
    ]
}

/// `param` is `e` to calculate with the evidence, or `edit` to change its SQL.
pub(super) fn calculation_url(param: &str, id: EvidenceId) -> String {
    format!("/i/{}/calculate?{param}={id}", expect_context::<Slug>())
}

fn list_uses(record: &EvidencePage) -> Vec<MenuItem> {
    let id = record.id;
    // A test needs a verdict, which only a finding can give.
    let question = (record.question.as_ref())
        .and_then(|(id, _)| record.open.iter().find(|row| row.id == *id && row.refutes.is_none()));
    let has_timestamps = match &record.body {
        EvidenceBody::Run(run) if run.query.ask.is_tool_call() => {
            record.shown.reason.is_none() && record.shown.sign != ResultKind::NoData
        }
        EvidenceBody::Run(run) => !run.query.ask.is_instant() && !run.query.ask.is_tally(),
        EvidenceBody::Material { material, .. } => {
            matches!(material, Material::File { .. } | Material::Paste)
        }
    };
    let has_table = match &record.body {
        EvidenceBody::Run(_) => record.shown.reason.is_none(),
        EvidenceBody::Material { .. } => has_timestamps,
    };
    let mut items: Vec<_> = question.map(|row| build_answer(id, row.id)).into_iter().collect();
    items.extend(has_table.then(|| MenuItem::link("Calculate", calculation_url("e", id))));
    items.extend((has_table && has_timestamps).then(|| tally::build_menu_item(id)));
    items.push(MenuItem::item_dialog("Rename", "rename", id));
    items.push(if has_timestamps {
        MenuItem::item_dialog("Import into timeline", "import-entries", id)
    } else {
        MenuItem::dialog("Add to timeline", "new-entry", &[("evidence", &id.to_string())])
    });
    items.extend(
        (has_table && has_timestamps)
            .then(|| MenuItem::item_dialog("Set a level", "set-level", id)),
    );
    items.push(pin_menu_item(id, record.pinned));
    items
}

fn list_exports(result: &ResultView) -> Vec<MenuItem> {
    let url = item_url(result.evidence);
    let mut items = match &result.holds {
        ResultContent::Series { .. } | ResultContent::Table { .. } => {
            vec![MenuItem::external("Download CSV", format!("{url}/table.csv"))]
        }
        _ => Vec::new(),
    };
    items.extend(
        (result.raw_bytes > 0)
            .then(|| MenuItem::external("Download raw data", format!("{url}/raw"))),
    );
    items.extend(result.sha256.iter().map(|digest| MenuItem::copy("Copy SHA-256", digest)));
    items.extend(result.curl.iter().map(|curl| MenuItem::copy("Copy as curl", curl)));
    items.extend(result.link_out.iter().map(|url| MenuItem::external("Open in the source", url)));
    items
}

/// Repeats a query exactly, as new evidence linked to `id`.
pub(crate) fn build_rerun(
    id: EvidenceId,
    stream: &StreamKey,
    query: &Query,
    question: Option<QuestionId>,
) -> MenuItem {
    let (id, question) = (id.to_string(), question.map(|id| id.to_string()).unwrap_or_default());
    let query = Fields::of(query);
    let mut fields = query.named().to_vec();
    fields.extend([
        ("stream", stream.0.as_str()),
        ("rerun_of", id.as_str()),
        ("question", question.as_str()),
    ]);
    MenuItem::command("Run again", RunQuery::url(), &fields)
}

/// Answers a question with evidence but no finding.
pub(crate) fn build_answer(evidence: EvidenceId, question: QuestionId) -> MenuItem {
    let (evidence, question) = (evidence.to_string(), question.to_string());
    let fields = [("question", question.as_str()), ("evidence", evidence.as_str()), ("text", "")];
    MenuItem::command("Use as the question's answer", AnswerQuestion::url(), &fields)
}
