//! What is requested, running, skipped or still missing.

use super::form::Access;
use super::page::Leads;
use super::toggle::Toggle;
use crate::api::changes::{FindChanges, ScanStream};
use crate::api::write::{AnswerQuestion, CancelQuery};
use crate::ui::chip::id_chip;
use crate::ui::count::grouped_len;
use crate::ui::dialog::dialog_button;
use crate::ui::field::hidden;
use crate::ui::form::{CommandForm, name_form};
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::query_fields::Fields;
use crate::ui::reactive::{For, Show};
use crate::ui::status::{Tone, empty_state, notice};
use crate::ui::submission::Submission;
use ledger::id::{EvidenceId, QuestionId, StreamKey};
use leptos::prelude::*;
use service_types::changes::{Comparison, Scan, ScanStatus, UNHEALTHY_BASELINE, Windows};

pub(super) fn render_empty(leads: Leads) -> AnyView {
    let access = Memo::new(move |_| (Access::find(leads), leads.shared.read().streams.is_empty()));
    let is_pending = Memo::new(move |_| leads.is_pending());
    let content = move || {
        if is_pending.get() {
            let text = "The leads appear here as the sources answer.";
            return empty_state(Icon::Clock, "First look running", text, None);
        }
        let (text, action) = match access.get() {
            (_, true) => (
                "A comparison needs a stream with metrics or logs.",
                leads
                    .page
                    .can_write()
                    .then(|| dialog_button("Add stream", "button", "add-stream", &[])),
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
        let view = leads.view.read();
        let header = leads.page.header.read();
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
        let scans =
            view.scans.iter().filter(|scan| matches!(scan.status, ScanStatus::Running { .. }));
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

/// What puts the leads in doubt, and the sources that they do not speak for.
pub(super) fn render_gaps(leads: Leads) -> AnyView {
    let scans = Memo::new(move |_| list_coverage(leads));
    let warnings = move || {
        let mut texts = Vec::new();
        for scan in scans.read().iter() {
            if let ScanStatus::Stopped(why) = &scan.status {
                let why = why.trim_end_matches('.');
                texts.push(format!("The scan of {} stopped: {why}.", scan.source));
            } else if let Some(gap) = leads.services.read().gaps.get(&scan.source) {
                texts.push(format!("The scan of {} is incomplete. {gap}", scan.source));
            }
            texts.extend(
                scan.skipped.iter().filter(|text| text.starts_with(UNHEALTHY_BASELINE)).cloned(),
            );
        }
        texts.into_iter().map(|text| notice(Tone::Warning, text)).collect_view()
    };
    let missing = Memo::new(move |_| {
        let mut streams = leads.shared.read().streams.clone();
        streams.retain(|stream| scans.read().iter().all(|scan| scan.source != stream.source));
        streams
    });
    let missing = move || {
        missing.get().into_iter().map(|stream| render_missing(leads, stream)).collect_view()
    };
    view! { <div class="stack tight scan-gaps">{warnings} {missing}</div> }.into_any()
}

/// What a scan of any kind of source covered.
#[derive(Clone, PartialEq)]
struct Coverage {
    evidence: EvidenceId,
    source: String,
    windows: Windows,
    status: ScanStatus,
    text: String,
    skipped: Vec<String>,
}

fn list_coverage(leads: Leads) -> Vec<Coverage> {
    let mut all = Vec::new();
    for scan in leads.view.read().scans.clone() {
        let Scan { evidence, source, windows, status, coverage: text, skipped, .. } = scan;
        all.push(Coverage { evidence, source, windows, status, text, skipped });
    }
    for scan in leads.services.read().comparisons.clone() {
        let Comparison { evidence, source, windows, status, coverage: text, .. } = scan;
        all.push(Coverage { evidence, source, windows, status, text, skipped: Vec::new() });
    }
    all
}

/// What each scan covered and skipped. It is open if no service stands out, which means only as
/// much as was compared.
pub(super) fn render_coverage(leads: Leads) -> AnyView {
    let scans = Memo::new(move |_| list_coverage(leads));
    let summary = Signal::derive(move || {
        let describe = |scan: &Coverage| {
            let is_whole =
                scan.skipped.is_empty() && !matches!(scan.status, ScanStatus::Stopped(_));
            format!("{}{}", scan.source, if is_whole { "" } else { " (in part)" })
        };
        scans.read().iter().map(describe).collect::<Vec<_>>().join(", ")
    });
    let items = move || scans.get().into_iter().map(|scan| render_scan(leads, scan)).collect_view();
    let list = move || view! { <ul class="scan-coverage">{items}</ul> };
    let is_quiet = Signal::derive(move || leads.is_quiet());
    Toggle::with_default("coverage", is_quiet).render_fold(
        "What was compared",
        summary,
        list.into(),
    )
}

fn render_scan(leads: Leads, scan: Coverage) -> AnyView {
    let mut text = scan.text;
    if leads.axis.get().is_some_and(|axis| axis.windows != scan.windows) {
        let Windows { baseline, incident } = scan.windows;
        text += &format!(" Compared {} with {}.", incident.text(), baseline.text());
    }
    let skipped = scan.skipped.into_iter().map(|text| view! { <p class="meta">{text}</p> });
    view! {
        <li><b>{scan.source}</b> " " {id_chip(scan.evidence)} " " {text} {skipped.collect_view()}</li>
    }
    .into_any()
}

/// Asks for the windows that are on display.
fn render_missing(leads: Leads, stream: ScanStream) -> AnyView {
    let is_own = leads.shared.read().is_scanned_by(&leads.page.header.read().me, &stream);
    let may_ask = leads.page.can_write() && !is_own && stream.request.is_none();
    let text = format!("{} has not been compared. ", stream.name);
    let form = leads.axis.get().filter(|_| may_ask).map(|axis| {
        let action = Submission::to::<FindChanges>();
        let Fields { from, to, .. } = Fields::of_window(axis.windows.incident);
        let name = name_form("ask", &stream.key.0);
        view! {
            <CommandForm action name answers_here=true>
                {hidden("how", "ask")} {hidden("stream", stream.key)} {hidden("window", "custom")}
                {hidden("from", from)} {hidden("to", to)} {hidden("scope", service_types::changes::INCIDENT_SCOPE)}
                <button class="link">"Ask its owner"</button>
            </CommandForm>
        }
    });
    view! { <div class="meta">{text} {form}</div> }.into_any()
}
