//! Previews and changes a figure of the post-mortem. `app/web/src/proof.js` asks for a preview by
//! posting the form that would save it.

use super::codec::Text;
use ledger::id::{CommandId, Slug};
use ledger::model::authoring::SectionKey;
use ledger::model::command::CommandResult;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;

#[cfg(feature = "ssr")]
use super::load_snapshot;
#[cfg(feature = "ssr")]
use super::request::{execute, invalid, now, request_context, time_context};
#[cfg(feature = "ssr")]
use evidence::time::Micros;
#[cfg(feature = "ssr")]
use ledger::id::AnyId;
#[cfg(feature = "ssr")]
use ledger::model::authoring::ReportEdit;
#[cfg(feature = "ssr")]
use ledger::model::state::State;
#[cfg(feature = "ssr")]
use ledger::text::figure::{Figure, LabelledTime, MarkName, parse_lines};
#[cfg(feature = "ssr")]
use report::placed_figures::{list_usual_marks, request_figure, resolve_figure};
#[cfg(feature = "ssr")]
use std::collections::BTreeSet;
#[cfg(feature = "ssr")]
use views::proof::{Proof, ProofContent};

/// More tick boxes than this would be no help. The series that changed come first.
#[cfg(feature = "ssr")]
const MAX_OFFERED_SERIES: usize = 200;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct FigureForm {
    /// The Markdown of the figure that the dialog was opened for.
    original: String,
    /// The Markdown of a figure, of which only the subject and its evidence count.
    shows: String,
    caption: String,
    /// Empty for the sentence that Inquest writes.
    sentence: String,
    from: String,
    to: String,
    hidden_series: Vec<String>,
    /// Such as `4-9, 12`.
    lines: String,
    marks: Vec<String>,
    /// The positions of those added marks of the original that stay.
    kept_marks: Vec<usize>,
    mark_label: String,
    mark_time: String,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct FigurePreview {
    html: String,
    /// The names that can be left out.
    series: Vec<String>,
    /// The groups of fields that do not apply to this kind of figure.
    unused: Vec<FieldGroup>,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum FieldGroup {
    Time,
    Lines,
}

/// What [`change_figure`] would show.
#[server(prefix = "/rpc", endpoint = "preview-figure", output = Text)]
pub async fn preview_figure(slug: Slug, figure: FigureForm) -> Result<FigurePreview, ApiError> {
    let state = load_snapshot(&slug, None).await?.state;
    let proof = prove(&slug, &state, &figure.parse(&state)?).await?;
    let unused = match &proof.content {
        ProofContent::Unavailable(_) => Vec::new(),
        ProofContent::Chart(chart) if chart.is_over_time => vec![FieldGroup::Lines],
        ProofContent::Chart(_) | ProofContent::Picture => vec![FieldGroup::Time, FieldGroup::Lines],
        _ => vec![FieldGroup::Time],
    };
    let html = proof.to_figure_html(&format!("/i/{slug}"));
    let series = proof.series.into_iter().filter(|name| !name.is_empty());
    Ok(FigurePreview { html, series: series.take(MAX_OFFERED_SERIES).collect(), unused })
}

/// Replaces or removes a figure. `slot` is JSON. A figure that cannot be shown is refused.
#[server(prefix = "/rpc", endpoint = "change-figure")]
pub async fn change_figure(
    slug: Slug,
    command_id: CommandId,
    section: SectionKey,
    slot: String,
    #[server(default)] figure: FigureForm,
    #[server(default)] remove: bool,
) -> Result<CommandResult, ApiError> {
    let state = load_snapshot(&slug, None).await?.state;
    let slot = serde_json::from_str(&slot).map_err(|_| refuse("its place is not known"))?;
    let mut markdown = String::new();
    if !remove {
        let figure = figure.parse(&state)?;
        if let ProofContent::Unavailable(reason) = prove(&slug, &state, &figure).await?.content {
            return Err(refuse(reason));
        }
        markdown = figure.to_markdown();
    }
    let edit = ReportEdit::ChangeFigure { section, slot, figure: markdown };
    execute(slug, command_id, edit.to_command()).await
}

#[cfg(feature = "ssr")]
impl FigureForm {
    fn parse(&self, state: &State) -> Result<Figure, ApiError> {
        let chosen = Figure::parse(&self.shows).ok_or_else(|| refuse("it has nothing to show"))?;
        let original = Figure::parse(&self.original).unwrap_or_else(|| chosen.clone());
        let mut figure = Figure::new(chosen.subject);
        figure.evidence = chosen.evidence;
        figure.is_key_chart = original.is_key_chart && has_series(state, chosen.subject);
        if chosen.subject == original.subject {
            figure.about.clone_from(&original.about);
        }
        self.caption.trim().clone_into(&mut figure.caption);
        figure.sentence = Some(self.sentence.trim().to_owned()).filter(|text| !text.is_empty());
        figure.lines = parse_lines(&self.lines).map_err(refuse)?;
        figure.hidden_series.clone_from(&self.hidden_series);
        figure.marks = self.parse_marks(state, &original)?;
        let kept =
            self.kept_marks.iter().filter_map(|position| original.added_marks.get(*position));
        figure.added_marks = kept.cloned().collect();
        self.add_times(state, &mut figure)?;
        figure.find_problem().map_or(Ok(figure), |problem| Err(refuse(problem)))
    }

    /// Marks that the author left as they were go on following the record.
    fn parse_marks(
        &self,
        state: &State,
        original: &Figure,
    ) -> Result<Option<Vec<MarkName>>, ApiError> {
        let names = self.marks.iter().map(|name| name.parse::<MarkName>().map_err(refuse));
        let chosen = names.collect::<Result<BTreeSet<_>, _>>()?;
        let usual: BTreeSet<_> =
            list_usual_marks(state, &resolve_figure(state, original)).into_iter().collect();
        Ok((original.marks.is_some() || chosen != usual)
            .then(|| chosen.into_iter().collect::<Vec<_>>()))
    }

    fn add_times(&self, state: &State, figure: &mut Figure) -> Result<(), ApiError> {
        let times = state.anchor_times(time_context(now()?));
        let shown = resolve_figure(state, figure).list_evidence();
        let window = shown.first().and_then(|id| state.find_run(*id)).map(|run| run.query.window);
        // A time without a date is on the day of the chart, which need not be that of the incident.
        let day = window.map(|window| [window.start, window.end].map(Micros::day));
        let day = day.and_then(|[first, last]| (first == last).then_some(first));
        let parse = |field: &'static str, text: &str| {
            let is_clock = text.contains(':')
                && text.trim().chars().all(|letter| letter.is_ascii_digit() || letter == ':');
            match day.as_ref().filter(|_| is_clock) {
                Some(day) => times.parse_optional(field, &format!("{day} {}", text.trim())),
                None => times.parse_optional(field, text),
            }
        };
        figure.from = parse("from", &self.from)?;
        figure.to = parse("to", &self.to)?;
        match (parse("at", &self.mark_time)?, self.mark_label.trim()) {
            (None, "") => {}
            (None, _) => return Err(refuse("the new mark needs a time")),
            (Some(at), label) => figure.added_marks.push(LabelledTime::new(at, label.to_owned())),
        }
        Ok(())
    }
}

/// Whether `subject` can be drawn in the style of a key chart.
#[cfg(feature = "ssr")]
fn has_series(state: &State, subject: AnyId) -> bool {
    let AnyId::EvidenceId(id) = subject else { return matches!(subject, AnyId::FindingId(_)) };
    let summary = state.evidence.get(&id).and_then(|record| record.summary());
    summary.is_some_and(|summary| summary.series > 0)
}

#[cfg(feature = "ssr")]
async fn prove(slug: &Slug, state: &State, figure: &Figure) -> Result<Proof, ApiError> {
    let (backend, session) = request_context().await?;
    let request = request_figure(state, figure);
    backend.reports.preview_figure(&session, slug, state, request).await?.ok_or(ApiError::Missing)
}

#[cfg(feature = "ssr")]
fn refuse(why: impl AsRef<str>) -> ApiError {
    invalid("change the figure", why.as_ref())
}
