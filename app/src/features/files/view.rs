//! Shows the analysis of a file, and lets the user correct how it is read.

use super::sections::{line_url, render_section};
use super::viewer::TextViewer;
use crate::api::files::{CorrectFile, read_file_links, read_file_report};
use crate::features::code::frames::FrameLinks;
use crate::live::Live;
use crate::ui::dialog::{DialogForm, Modal};
use crate::ui::error::ErrorPanel;
use crate::ui::field::{SelectField, TextField, hidden, options};
use crate::ui::form_base::FormBase;
use crate::ui::item::context::{is_in_drawer, use_cited_line};
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::{Show, effect, spawn_local};
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use evidence::time::Micros;
use ledger::id::EvidenceId;
use leptos::prelude::*;
use service_types::error::ApiError;
use service_types::files::{FileLinks, FileReport, FileSettings};

const TOPICS: &str = "topics";

#[component]
pub(crate) fn FileView(
    evidence: EvidenceId,
    /// Shows only the summary and the first table or chart.
    #[prop(optional)]
    compact: bool,
    /// Receives a citation such as `E-4:17`.
    #[prop(optional_no_strip)]
    cite: Option<Callback<String>>,
    /// The file as a query result, which the server can render. It is shown until the analysis has
    /// loaded, and stays for the kinds that it shows best.
    #[prop(optional, into)]
    preview: ViewFn,
    /// Replaces the analysis of a log on request.
    #[prop(optional, into)]
    explorer: ViewFn,
) -> impl IntoView {
    let page = expect_context::<PageContext>();
    let loaded = load_report(page, evidence);
    let report = Memo::new(move |_| loaded.get().and_then(Result::ok));
    let first = Memo::new(move |first: Option<&Option<FileReport>>| {
        first.cloned().flatten().or_else(|| report.get())
    });
    let shows_preview = Memo::new(move |_| {
        let report = report.get();
        let is_current = *first.read() == report;
        report.is_none_or(|report| is_current && prefers_preview(&report, compact))
    });
    let (links, frames) = load_links(page, Signal::derive(move || report.get().map(|_| evidence)));
    let sections =
        move || report.get().map(|report| render_analysis(report, evidence, compact, frames));
    let analysis = move || if shows_preview.get() { preview.run() } else { sections.into_any() };
    // The preview of a listing is only a chart of its leaders.
    let caption = move || {
        let report = report.get().filter(|report| shows_preview.get() && report.kind == TOPICS)?;
        Some(render_summary(report.summary, report.warnings))
    };
    let (is_exploring, cited) = (RwSignal::new(false), use_cited_line());
    let viewer = move || {
        let is_wanted = !compact || is_in_drawer() && cited.get().is_some();
        let cites_lines = report.get().filter(|report| report.has_text && is_wanted)?.cites_lines;
        Some(view! { <TextViewer evidence cite cites_lines/> })
    };
    let error = move || {
        loaded
            .get()
            .and_then(Result::err)
            .map(|error| view! { <ErrorPanel error what="analyze the file"/> })
    };
    let is_correcting = RwSignal::new(false);
    let facts = move || {
        Some(render_facts(
            page,
            &report.get()?,
            evidence,
            compact,
            links,
            is_correcting,
            is_exploring,
        ))
    };
    let dialog = move || {
        let report = is_correcting.get().then(|| report.get_untracked())??;
        let render = || render_correction(report, evidence, is_correcting);
        Some(FormBase::until_conflict(page).provide(render))
    };
    let explorer = move || is_exploring.get().then(|| untrack(|| explorer.run()));
    view! {
        <div class="stack file-view">
            {facts} {error} {explorer}
            <div class="stack" hidden=move || is_exploring.get()>{caption} {analysis} {viewer}</div>
        </div>
        {dialog}
    }
}

fn prefers_preview(report: &FileReport, compact: bool) -> bool {
    let is_plain = report.has_text && report.sections.is_empty();
    // The preview's entries and the text's lines have the same anchors, so only one can be cited.
    !report.cites_lines || report.kind == TOPICS || compact && is_plain
}

/// Loads the report, and again whenever the file's settings change.
fn load_report(
    page: PageContext,
    evidence: EvidenceId,
) -> ReadSignal<Option<Result<FileReport, ApiError>>> {
    let live = use_context::<Live>().unwrap_or_default();
    let settings = Memo::new(move |_| {
        live.with_displayed(|incident| Some(incident?.state.file_corrections(evidence)))
            .unwrap_or_default()
    });
    load_latest(move |at| {
        // A memo that is only tracked never runs.
        settings.with(|_| ());
        read_file_report(page.slug(), evidence, at)
    })
}

/// Loads where a file leads, whenever `evidence` notifies.
pub(crate) fn load_links(
    page: PageContext,
    evidence: Signal<Option<EvidenceId>>,
) -> (Memo<FileLinks>, FrameLinks) {
    let loaded = load_latest(move |at| {
        let (slug, evidence) = (page.slug(), evidence.get());
        async move { read_file_links(slug, evidence?, at).await.ok() }
    });
    let links = Memo::new(move |_| loaded.get().flatten().unwrap_or_default());
    (links, FrameLinks::new(Signal::derive(move || links.get().deployment)))
}

/// Runs `load` with the displayed time whenever its signals change, and ignores outdated responses.
pub(super) fn load_latest<T, Loading>(
    load: impl Fn(Option<Micros>) -> Loading + 'static,
) -> ReadSignal<Option<T>>
where
    T: Send + Sync + 'static,
    Loading: Future<Output = T> + 'static,
{
    let live = use_context::<Live>().unwrap_or_default();
    let (value, set_value) = signal(None);
    effect(move |_| {
        // The next run of this effect disposes the marker.
        let (loading, marker) = (load(live.past.at.get_untracked()), StoredValue::new(()));
        spawn_local(async move {
            let loaded = loading.await;
            if !marker.is_disposed() {
                set_value.try_set(Some(loaded));
            }
        });
    });
    value
}

fn render_analysis(
    report: FileReport,
    evidence: EvidenceId,
    compact: bool,
    frames: FrameLinks,
) -> AnyView {
    let sections = report.sections.into_iter().take(if compact { 1 } else { usize::MAX });
    view! {
        {render_summary(report.summary, report.warnings)}
        {frames.render_revision()}
        {sections.map(|section| render_section(section, evidence, frames)).collect_view()}
    }
    .into_any()
}

fn render_summary(summary: String, warnings: Vec<String>) -> AnyView {
    let warnings = warnings.into_iter().map(|warning| notice(Tone::Warning, warning));
    view! {
        <p class="prose">{summary}</p>
        {warnings.collect_view()}
    }
    .into_any()
}

fn render_facts(
    page: PageContext,
    report: &FileReport,
    evidence: EvidenceId,
    compact: bool,
    links: Memo<FileLinks>,
    is_correcting: RwSignal<bool>,
    is_exploring: RwSignal<bool>,
) -> AnyView {
    let explore = matches!(report.kind.as_str(), "log" | "broker-log").then(|| {
        let label = move || if is_exploring.get() { "Show summary" } else { "Explore lines" };
        let toggle = move |_| is_exploring.update(|is_on| *is_on = !*is_on);
        view! { <button type="button" class="button" on:click=toggle>{label}</button> }
    });
    let related = move || {
        let (title, path) = links.get().page?;
        Some(view! { <a class="button" href=page.path(&path)>{format!("Open in {title}")}</a> })
    };
    let text = (report.has_text && (compact || report.sections.len() > 1))
        .then(|| view! { <a class="button" href=line_url(evidence, 1)>"View full text"</a> });
    view! {
        <div class="cluster">
            <span class="meta file-facts">{report.facts.join(" \u{b7} ")}</span>
            {explore} {related} {text}
            <Show when=move || page.can_write()>
                <button type="button" class="button" on:click=move |_| is_correcting.set(true)>
                    "Read as\u{2026}"
                </button>
            </Show>
        </div>
    }
    .into_any()
}

fn render_correction(report: FileReport, evidence: EvidenceId, is_open: RwSignal<bool>) -> AnyView {
    let FileSettings { kind, taken_at, zone } = report.settings;
    let kinds = [options(&[("", "Detect automatically")]), report.kinds].concat();
    let (action, name) = (Submission::to::<CorrectFile>(), format!("correct-{evidence}"));
    view! {
        <Modal title=format!("Read {evidence} as") on_close=move || is_open.set(false)>
            <DialogForm action name submit="Save">
                {hidden("evidence", evidence)}
                <SelectField name="kind" label="Kind" options=kinds value=kind/>
                <TextField
                    name="zone"
                    label="Time zone of the file"
                    value=zone
                    placeholder="UTC, +02:00 or Europe/Berlin"
                />
                <TextField
                    name="taken_at"
                    label="Taken at (UTC)"
                    value=taken_at
                    placeholder="2026-09-10 14:10"
                />
            </DialogForm>
        </Modal>
    }
    .into_any()
}
