//! The pages of traces, and the same views inside the card of a result.

mod comparison;
mod controls;
mod scatter;
mod span;
mod waterfall;

use super::controls::select_part;
use super::page::{Loaded, follow};
use super::panels::finding_button;
use crate::api::analyses::read_analysis;
use crate::api::codec::from_json;
use crate::features::query::requested::request_run;
use crate::live::Live;
use crate::ui::chip::id_chip;
use crate::ui::error::ErrorPanel;
use crate::ui::icon::Icon;
use crate::ui::item::context::use_cited_line;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::query_fields::Fields;
use crate::ui::reactive::{effect, spawn_local};
use crate::ui::status::{Tone, empty_state, notice};
use evidence::display::format_latency;
use ledger::id::{EvidenceId, StreamKey};
use leptos::prelude::*;
use leptos_router::location::Url;
use service_types::analyses::{AnalysisPage, AnalysisResult, Params};
use service_types::error::ApiError;
use service_types::traces::{NAME, TRACE_NAME, TraceNotes, TracesPage};

#[derive(Clone, PartialEq)]
struct LoadedTraces {
    result: AnalysisResult,
    details: TracesPage,
    notes: TraceNotes,
}

/// What the parts of a view need for their links.
#[derive(Clone, Copy)]
struct Place {
    page: PageContext,
    evidence: EvidenceId,
    stream: StoredValue<StreamKey>,
    params: StoredValue<Params>,
    /// `None` on the pages, which have no finding form, and for a reader.
    cite: Option<Callback<String>>,
    is_embedded: bool,
}

fn read(AnalysisPage { mut result, .. }: AnalysisPage) -> Result<LoadedTraces, ApiError> {
    let json = std::mem::take(&mut result.details);
    let to_error = |detail| ApiError::Unreached { detail };
    let details = from_json(&json).map_err(to_error)?;
    Ok(LoadedTraces { result, details, notes: from_json(&json).map_err(to_error)? })
}

pub(super) fn view(page: PageContext, loaded: Loaded) -> Result<AnyView, ApiError> {
    let current = follow(page, loaded, read)?;
    let (shown, params) =
        (select_part(current.data, Clone::clone), StoredValue::new(current.params.get_untracked()));
    let content = move || {
        let shown = shown.get();
        let place = Place::new(page, &shown.details, params);
        untrack(|| (render_header(page, place, &shown), render_body(page, place, shown, params)))
    };
    Ok(view! { <main id="main" class="page stack traces" tabindex="-1">{content}</main> }
        .into_any())
}

/// The comparison of a search or a file, or the trace of the span that a citation leads to.
pub(crate) fn render_result(evidence: EvidenceId, cite: Option<Callback<String>>) -> AnyView {
    let Some(page) = use_context::<PageContext>() else { return ().into_any() };
    let (cited, loaded) = (use_cited_line(), RwSignal::new(None::<Result<LoadedTraces, ApiError>>));
    let live = use_context::<Live>().unwrap_or_default();
    effect(move |_| {
        let row = cited.get().map(|row| ("row".to_owned(), row.to_string()));
        let name = if row.is_some() { TRACE_NAME } else { NAME };
        let own = ("evidence".to_owned(), evidence.to_string());
        let params = Params([own].into_iter().chain(row).collect());
        let loading = read_analysis(page.slug(), name.to_owned(), params, live.past.at.get());
        spawn_local(async move {
            loaded.try_set(Some(loading.await.and_then(|page| read(page.view))));
        });
    });
    let params = StoredValue::new(Params::default());
    let content = move || match loaded.get() {
        None => view! { <p class="meta" role="status">"Loading…"</p> }.into_any(),
        Some(Err(error)) => view! { <ErrorPanel error what="load these traces"/> }.into_any(),
        Some(Ok(shown)) => {
            let place = Place::new(page, &shown.details, params);
            let place = place.map(|place| Place { cite, is_embedded: true, ..place });
            untrack(|| render_body(page, place, shown, params))
        }
    };
    let url = page.path(&format!("analyses/{NAME}?evidence={evidence}"));
    view! {
        <div class="stack traces">
            {content} <p><a class="link" href=url>"Open on the Traces page"</a></p>
        </div>
    }
    .into_any()
}

fn render_header(page: PageContext, place: Option<Place>, shown: &LoadedTraces) -> AnyView {
    let LoadedTraces { result, details, .. } = shown;
    let root = details.trace.as_ref().and_then(|trace| trace.rows.first());
    let title = root.map_or("Traces".to_owned(), |root| format!("{} {}", root.service, root.name));
    let back = place.filter(|_| root.is_some() && details.choices.is_empty()).map(|place| {
        view! { <a class="crumb" href=place.link(NAME, &[])>"Traces"</a> }
    });
    let cite = place.map(|place| match root {
        Some(root) => place.render_cite("Cite trace", &result.headline, root.row),
        None => finding_button(&place.stream.get_value(), &result.headline, &result.evidence),
    });
    view! {
        <header class="page-header">
            {back} <h1>{title}</h1> {place.map(|place| id_chip(place.evidence))}
            <div class="cluster push">{controls::render_id_form(page, place)} {cite}</div>
        </header>
    }
    .into_any()
}

fn render_body(
    page: PageContext,
    place: Option<Place>,
    LoadedTraces { result, details, notes }: LoadedTraces,
    params: StoredValue<Params>,
) -> AnyView {
    let AnalysisResult { headline, coverage, warnings, .. } = result;
    let on_page = place.filter(|place| !place.is_embedded);
    let controls = on_page.map(|place| controls::render(place, &details));
    let warnings = warnings.into_iter().map(|text| notice(Tone::Warning, text)).collect_view();
    let content = match (place, details.overview, details.trace) {
        (Some(place), Some(overview), _) => comparison::render(place, overview, headline, coverage),
        (Some(place), _, Some(trace)) => waterfall::render(place, trace, notes, headline),
        _ => {
            let id = params.read_value().get("trace");
            let label = if id.is_empty() { "Search for traces" } else { "Fetch the trace" };
            let text = if id.is_empty() { "*".to_owned() } else { format!("trace={}", id.trim()) };
            let search = render_query_link(page, NAME, label, Fields { text, ..Fields::default() });
            let empty = empty_state(Icon::Path, &headline, &coverage, Some(search));
            view! { <div class="card card-body">{empty}</div> }.into_any()
        }
    };
    (controls, warnings, content).into_any()
}

/// Runs a query in a stream whose source has the language. Without one, there is no link.
fn render_query_link(
    page: PageContext,
    language: &'static str,
    label: &'static str,
    fields: Fields,
) -> AnyView {
    let live = use_context::<Live>().unwrap_or_default();
    let stream = Memo::new(move |_| {
        let (sources, header) = (page.sources.get(), page.header.get());
        let has_language = |name: &String| {
            let source = sources.iter().find(|source| source.name == *name);
            source.is_some_and(|source| source.descriptor().find_language(language).is_some())
        };
        live.with_displayed(|incident| {
            let streams = incident?.state.streams.iter();
            let streams = streams.filter(|stream| stream.source.as_ref().is_some_and(has_language));
            let streams = streams.map(|it| (it.key.clone(), header.me.asks.contains(&it.key)));
            streams.min_by_key(|(_, may_query)| !may_query)
        })
    });
    let fields = Fields { language: language.to_owned(), ..fields };
    let link = move || {
        let (stream, may_query) = stream.get()?;
        let view = if language == NAME { "" } else { "&explore=1" };
        let url = page.path(&format!("s/{stream}{}{view}", fields.to_url(None)));
        let text = fields.text.clone();
        let run = move |_| {
            if may_query && page.can_write() {
                request_run(text.clone());
            }
        };
        Some(view! { <a class="button" href=url on:click=run>{label}</a> })
    };
    link.into_any()
}

impl Place {
    fn new(page: PageContext, details: &TracesPage, params: StoredValue<Params>) -> Option<Self> {
        let (evidence, stream) = details.origin.clone()?;
        let stream = StoredValue::new(stream);
        Some(Self { page, evidence, stream, params, cite: None, is_embedded: false })
    }

    /// The URL of an analysis of this evidence.
    fn link(self, analysis: &str, params: &[(&str, String)]) -> String {
        let pairs = params.iter().filter(|(name, value)| *name != "evidence" && !value.is_empty());
        let query: String =
            pairs.map(|(name, it)| format!("&{name}={}", Url::escape(it))).collect();
        self.page.path(&format!("analyses/{analysis}?evidence={}{query}", self.evidence))
    }

    fn link_span(self, row: u32) -> String {
        self.link(TRACE_NAME, &[("row", row.to_string())])
    }

    /// `text` is the start of a finding, where there is no form to append the citation to.
    fn render_cite(self, label: &'static str, text: &str, row: u32) -> AnyView {
        let citation = format!("{}:{row}", self.evidence);
        match self.cite {
            Some(cite) => {
                let append = move |_| cite.run(citation.clone());
                view! { <button type="button" class="button" on:click=append>{label}</button> }
                    .into_any()
            }
            None if self.is_embedded => ().into_any(),
            None => {
                let (stream, evidence) = (self.stream.get_value(), self.evidence.to_string());
                let text = format!("{} ({citation})", text.trim_end_matches('.'));
                let params = [("stream", &*stream.0), ("text", &*text), ("evidence", &*evidence)];
                super::controls::write_button(label, "kafka-finding", &params)
            }
        }
    }
}

/// The style of something that lies between `start` and `end`, on a track of length `total`.
fn position(start: f64, end: f64, total: f64) -> String {
    let percent = |value: f64| (value / total.max(f64::MIN_POSITIVE) * 100.0).clamp(0.0, 100.0);
    format!("left:{:.2}%;width:{:.2}%", percent(start), percent(end) - percent(start))
}

/// The entries are classes and labels.
fn render_legend(entries: &[(&str, &str)]) -> AnyView {
    let entry = |(class, label): &(&str, &str)| {
        view! { <li><i class=format!("trace-key {class}")></i>{(*label).to_owned()}</li> }
    };
    view! { <ul class="legend">{entries.iter().map(entry).collect_view()}</ul> }.into_any()
}

fn render_scale(total_ms: f64) -> AnyView {
    let labels = ["0".to_owned(), format_latency(total_ms / 2.0), format_latency(total_ms)];
    let labels = labels.map(|label| view! { <span>{label}</span> });
    view! { <div class="trace-scale" aria-hidden="true">{labels.collect_view()}</div> }.into_any()
}

fn render_facts(facts: Vec<(&'static str, String)>) -> AnyView {
    let fact = |(name, value): (&'static str, String)| {
        view! { <div><dt class="meta">{name}</dt><dd><b>{value}</b></dd></div> }
    };
    view! { <dl class="trace-facts">{facts.into_iter().map(fact).collect_view()}</dl> }.into_any()
}
