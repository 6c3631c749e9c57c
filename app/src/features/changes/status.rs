//! What is requested, running, skipped or still missing.

use super::form::Access;
use super::page::Leads;
use super::row::name_form;
use crate::api::changes::{FindChanges, ScanStream};
use crate::api::write::{AnswerQuestion, CancelQuery};
use crate::features::query::fields::Fields;
use crate::ui::chip::id_chip;
use crate::ui::count::grouped_len;
use crate::ui::dialog::dialog_button;
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::reactive::{For, Show};
use crate::ui::status::{Tone, empty_state, status};
use crate::ui::submission::Submission;
use api::changes::{Scan, ScanKind, ScanStatus};
use ledger::id::{EvidenceId, QuestionId, StreamKey};
use leptos::prelude::*;

pub(super) fn render_empty(leads: Leads) -> AnyView {
    let access = Memo::new(move |_| (Access::find(leads), leads.shared.read().streams.is_empty()));
    let content = move || {
        let (text, action) = match access.get() {
            (_, true) => (
                "A comparison needs a stream with metrics or logs.",
                leads
                    .page
                    .can_write()
                    .then(|| dialog_button("Add stream", "button", "add-stream", &[])),
            ),
            (Some(Access::Solo), _) => (
                "Find the deploys, metrics and log lines that differ from the baseline. Working \
                 solo, you take the unassigned streams and query them yourself.",
                None,
            ),
            (Some(Access::Run | Access::Take), _) => {
                ("Find the deploys, metrics and log lines that differ from the baseline.", None)
            }
            (Some(Access::Ask) | None, _) => (
                "The leads appear here as soon as a stream's owner compares the two windows.",
                None,
            ),
        };
        empty_state(Icon::Diff, "No comparison yet", text, action)
    };
    view! { <div class="card card-body">{content}</div> }.into_any()
}

/// The open requests. A stream's owner answers theirs with the finished scan.
pub(super) fn render_requests(leads: Leads) -> AnyView {
    let requests = move || {
        let (view, header) = (leads.view.read(), leads.page.header.read());
        let describe = |stream: &ScanStream| {
            let is_own = header.me.asks.contains(&stream.key) && leads.page.can_write();
            let scan = view.scans.iter().find(|scan| scan.stream == stream.key);
            let answer = scan.filter(|scan| is_own && scan.status == ScanStatus::Complete);
            let note = if stream.has_owner { "" } else { ", but has no owner yet" };
            let text = format!("{} was asked for a comparison{note}.", stream.name);
            Some((stream.request?.0, text, answer.map(|scan| scan.evidence)))
        };
        leads.shared.read().streams.iter().filter_map(describe).collect::<Vec<_>>()
    };
    let render = |(id, text, answer): (QuestionId, String, Option<EvidenceId>)| {
        let answer = answer.map(|evidence| {
            let action = Submission::to::<AnswerQuestion>();
            view! {
                <CommandForm action name=format!("answer-{id}")>
                    {hidden("question", id)} {hidden("evidence", evidence)}
                    {hidden("text", "The leads are on the What changed page.")}
                    <button class="button">{format!("Answer with {evidence}")}</button>
                </CommandForm>
            }
        });
        view! { <div class="notice info cluster">{id_chip(id)} <span class="grow">{text}</span> {answer}</div> }
    };
    view! { <For each=requests key=Clone::clone children=render/> }.into_any()
}

/// A bar for each running scan.
pub(super) fn render_progress(leads: Leads) -> AnyView {
    let running = move || {
        let view = leads.view.read();
        let scans = view.scans.iter().filter(|it| matches!(it.status, ScanStatus::Running { .. }));
        scans
            .map(|scan| (scan.evidence, scan.stream.clone(), scan.source.clone()))
            .collect::<Vec<_>>()
    };
    let render = move |(evidence, stream, source): (EvidenceId, StreamKey, String)| {
        let progress = move || {
            let view = leads.view.read();
            match view.scans.iter().find(|scan| scan.evidence == evidence)?.status {
                ScanStatus::Running { done, total } if total > 0 => Some((done, total)),
                _ => None,
            }
        };
        let count = move || {
            progress()
                .map(|(done, total)| format!("{} of {}", grouped_len(done), grouped_len(total)))
        };
        let share = move || progress().map(|(done, total)| (100 * done / total).to_string());
        // The last requests of a log scan follow its own query, and cannot be cancelled.
        let may_cancel = move || {
            leads.page.can_write()
                && leads.page.header.read().me.asks.contains(&stream)
                && leads.shared.read().pending_queries.contains(&evidence)
        };
        let action = Submission::to::<CancelQuery>();
        let cancel = view! {
            <Show when=may_cancel>
                <CommandForm action name=format!("cancel-{evidence}") answers_here=true>
                    {hidden("evidence", evidence)} <button class="button">"Cancel"</button>
                </CommandForm>
            </Show>
        };
        let label = format!("Scanning {source}");
        view! {
            <div class="cluster scan-progress">
                <b>{label.clone()}</b> <progress max="100" value=share aria-label=label></progress>
                <span class="meta grow">{count}</span>
                {cancel}
            </div>
        }
    };
    view! { <For each=running key=Clone::clone children=render/> }.into_any()
}

/// For a section's header: what each scan covered, and which sources have none.
pub(super) fn render_coverage(leads: Leads, kind: ScanKind) -> AnyView {
    let scans = Memo::new(move |_| {
        leads.view.read().scans.iter().filter(|scan| scan.kind == kind).cloned().collect::<Vec<_>>()
    });
    let missing = Memo::new(move |_| {
        let mut streams = leads.shared.read().streams.clone();
        streams.retain(|stream| {
            (if kind == ScanKind::Metrics { stream.has_metrics } else { stream.has_logs })
                && scans.read().iter().all(|scan| scan.source != stream.source)
        });
        streams
    });
    view! {
        <div class="coverage grow">
            {move || scans.get().into_iter().map(|scan| render_scan(leads, scan)).collect_view()}
            {move || missing.get().into_iter().map(|it| render_missing(leads, it)).collect_view()}
        </div>
    }
    .into_any()
}

fn render_scan(leads: Leads, scan: Scan) -> AnyView {
    let state = match &scan.status {
        ScanStatus::Running { .. } => Some(status(Tone::Info, Icon::Clock, "Early results")),
        ScanStatus::Stopped(why) => Some(status(Tone::Danger, Icon::Stop, why)),
        ScanStatus::Complete => None,
    };
    let differs = leads.axis.get().is_some_and(|axis| axis.windows != scan.windows);
    let windows = differs.then(|| {
        format!(" Compared {} with {}.", scan.windows.incident.text(), scan.windows.baseline.text())
    });
    let has_no_leads = leads.view.read_untracked().metrics.is_empty();
    let skipped = scan.skipped.into_iter().map(|text| view! { <li>{text}</li> }).collect_view();
    let skipped = (!skipped.is_empty()).then(|| {
        view! { <details open=has_no_leads><summary class="link">"What was skipped"</summary> <ul>{skipped}</ul></details> }
    });
    view! {
        <div class="meta">
            {id_chip(scan.evidence)} " " {state} " " {scan.coverage} {windows} " " {skipped}
        </div>
    }
    .into_any()
}

/// Asks for the windows that are on display.
fn render_missing(leads: Leads, stream: ScanStream) -> AnyView {
    let is_own = leads.page.header.read().me.asks.contains(&stream.key);
    let may_ask = leads.page.can_write() && !is_own && stream.request.is_none();
    let text = format!("{} has not been compared. ", stream.name);
    let form = leads.axis.get().filter(|_| may_ask).map(|axis| {
        let action = Submission::to::<FindChanges>();
        let Fields { from, to, .. } = Fields::of_window(axis.windows.incident);
        let name = name_form("ask", &stream.key.0);
        view! {
            <CommandForm action name answers_here=true>
                {hidden("how", "ask")} {hidden("stream", stream.key)} {hidden("window", "custom")}
                {hidden("from", from)} {hidden("to", to)}
                <button class="link">"Ask its owner"</button>
            </CommandForm>
        }
    });
    view! { <div class="meta">{text} {form}</div> }.into_any()
}
