//! The overview's charts: the pinned ones, or else those of analyses, the symptom and the
//! strongest support for the explanation.

use super::Charts;
use super::cache::DrawingCache;
use crate::exports::proofs::ProofKey;
use analysis::framework::registry::Context;
use charts::Chart;
use charts::inline::ChartSummary;
use core_services::analyzer::registry::Registry;
use core_services::caches::Caches;
use core_services::parsing::{check_reads, hold_memory, is_redacted, raw_of};
use core_services::queries::targets::SourceFacts;
use evidence::reading::Outcome;
use evidence::time::Window;
use ledger::id::{ActionId, AnyId, EvidenceId, LedgerId, Slug};
use ledger::model::event::{Material, Pin};
use ledger::model::state::{Evidence, EvidenceKind, State};
use ledger::rules::action_status::{ActionStatus, judge_action};
use ledger::rules::evidence_title::find_given_title;
use ledger::rules::{
    Verdict, absence_of, current_verdict, find_newest_run, other_results, supporting_results,
    symptom_results,
};
use ledger::text::headline;
use safe_html::format_html;
use service_types::charts::{ACTION_VIEW, ChartCard, ChartCards, ChartLinks, chart_revision};
use service_types::error::ApiError;
use std::sync::Arc;
use std::time::Duration;
use views::chip::chip;
use views::describe_result;
use views::proof::Proof;

const DEFAULT_CARDS: usize = 2;
/// Not every result has a chart, and each attempt parses a response.
const MAX_CANDIDATES: usize = 6;
const MAX_ACTIONS: usize = 2;
const MAX_ACTION_CHARS: usize = 48;
const CACHED_OVERVIEWS: u64 = 32;
/// A report has up to 60 figures besides its generated proofs, for each audience.
const CACHED_PROOFS: u64 = 512;
/// An author may write for hours, and a save should not have to draw the figures again.
const PROOF_LIFETIME: Duration = Duration::from_secs(8 * 3600);

/// Cards by ledger and [`chart_revision`], and the proofs of steps by a revision of their own.
pub(crate) struct CardCache {
    overviews: DrawingCache<(LedgerId, u64), ChartCards>,
    pub proofs: DrawingCache<(LedgerId, u64, ProofKey), Option<Proof>>,
}

impl CardCache {
    pub fn new(caches: &Caches) -> Self {
        Self {
            overviews: DrawingCache::new(caches, CACHED_OVERVIEWS),
            proofs: DrawingCache::with_lifetime(caches, CACHED_PROOFS, PROOF_LIFETIME),
        }
    }
}

impl Charts {
    pub(crate) async fn load_chart_cards(
        &self,
        ledger: &LedgerId,
        slug: &Slug,
        state: &State,
    ) -> ChartCards {
        let (registry, context) =
            (self.analyzer.registry(), self.analyzer.open_context(ledger, state));
        let builder =
            CardBuilder { service: self, registry, context: &context, ledger, slug, state };
        let key = (ledger.clone(), chart_revision(state));
        let mut cards =
            self.memory.cards.overviews.get_or_draw(key, Box::pin(builder.build_all())).await;
        self.follow_watch(ledger, state, &mut cards.cards).await;
        let ids = cards.cards.iter().map(|card| AnyId::from(card.links.pin.evidence));
        let chips = ids.filter_map(|id| Some((id, chip(state, id)?))).collect();
        ChartCards { chips, seq: state.seq, ..cards }
    }
}

struct CardBuilder<'a> {
    service: &'a Charts,
    registry: Registry,
    context: &'a dyn Context,
    ledger: &'a LedgerId,
    slug: &'a Slug,
    state: &'a State,
}

impl CardBuilder<'_> {
    async fn build_all(&self) -> ChartCards {
        let mut level = None;
        if let Some(evidence) = self.state.find_level().map(|level| level.choice.evidence) {
            level = self.build(&Pin { evidence, view: String::new() }).await.map(Box::new);
        }
        if self.state.overview_pins.is_empty() {
            return ChartCards { level, ..self.build_defaults().await };
        }
        let mut cards = Vec::new();
        for pin in &self.state.overview_pins {
            cards.extend(self.build(pin).await);
        }
        ChartCards { cards, level, ..ChartCards::default() }
    }

    async fn build_defaults(&self) -> ChartCards {
        let (mut cards, mut notices) = (Vec::new(), Vec::new());
        for analysis in self.registry.all() {
            let (card, notice) = hold_memory(analysis.build_default_card(self.context)).await;
            cards.extend(card);
            notices.extend((!notice.is_empty() && check_reads().is_ok()).then_some(notice));
        }
        for results in [symptom_results, supporting_results] {
            let limit = DEFAULT_CARDS.min(cards.len() + 1);
            self.add_results(&mut cards, results(self.state), limit).await;
        }
        for results in [supporting_results, symptom_results, other_results] {
            self.add_results(&mut cards, results(self.state), DEFAULT_CARDS).await;
        }
        ChartCards { cards, notice: notices.join(" "), ..ChartCards::default() }
    }

    /// Adds the newest run of the first results that have a chart, until there are `limit` cards.
    async fn add_results(
        &self,
        cards: &mut Vec<ChartCard>,
        results: Vec<EvidenceId>,
        limit: usize,
    ) {
        let mut attempts = 0;
        for id in results {
            if cards.len() >= limit || attempts >= MAX_CANDIDATES {
                break;
            }
            let Some(record) = self.state.evidence.get(&id) else { continue };
            let is_input = self.registry.all().iter().any(|analysis| analysis.is_input(record));
            let title = self.service.title_card(self.state, record);
            let newest = find_newest_run(self.state, id);
            let is_same =
                |card: &ChartCard| card.title == title || card.links.pin.evidence == newest;
            if is_input || cards.iter().any(is_same) {
                continue;
            }
            attempts += 1;
            let mut card = self.build(&Pin { evidence: newest, view: String::new() }).await;
            if let Some(card) = &mut card
                && newest != id
                && find_given_title(self.state, newest).is_none()
            {
                card.title = title;
            }
            // Keep a card without a chart if a failed read of the evidence store may be the reason.
            let may_have_chart = check_reads().is_err()
                && record.summary().is_some_and(|summary| summary.series > 0);
            cards.extend(card.filter(|card| !card.html.is_empty() || may_have_chart));
        }
    }

    async fn build(&self, pin: &Pin) -> Option<ChartCard> {
        let record = self.state.evidence.get(&pin.evidence)?;
        let action = pin.view.strip_prefix(ACTION_VIEW).and_then(|id| id.parse::<ActionId>().ok());
        let mut card = None;
        for analysis in self.registry.all() {
            if action.is_none() && card.is_none() {
                card = hold_memory(analysis.build_pinned_card(self.context, pin)).await;
            }
        }
        let mut card = match card {
            Some(card) => card,
            None => self.draw(record, action.map_or(record.id.into(), AnyId::from), pin).await,
        };
        card.links.pin = pin.clone();
        if let Some(title) = find_given_title(self.state, record.id) {
            title.clone_into(&mut card.title);
        }
        if self.state.is_retracted(record.id) {
            card.warning = Some("Retracted".to_owned());
        }
        Some(card)
    }

    /// Evidence without a chart gets a card with only its headline.
    async fn draw(&self, record: &Evidence, id: AnyId, pin: &Pin) -> ChartCard {
        let links = ChartLinks::for_item(id, pin.clone());
        let mut card = ChartCard::new(self.service.title_card(self.state, record), links);
        card.warning = find_warning(self.state, record).map(str::to_owned);
        if let EvidenceKind::Run(run) = &record.what {
            let is_timeless = run.query.ask.is_timeless() || run.query.ask.is_tool_call();
            // Only the last value of a recording cannot be mistaken for the current one. The source
            // of an imported incident may be unknown here.
            let is_recording = self.service.sources.find(&run.source).is_some()
                && !self.service.sources.is_live_source(&run.source);
            let needs_date = run.query.ask.is_instant() || !is_timeless && !is_recording;
            card.as_of = needs_date.then_some(run.query.window.end);
            if !run.query.ask.is_instant() && !run.query.ask.is_tool_call() {
                card.actions = list_actions(self.state, run.query.window, id);
            }
        }
        let chart = self.service.load_chart(self.ledger, self.state, id, false, None).await;
        if chart.is_ok()
            && self.state.find_alert_chart().map(AnyId::from) == Some(id)
            && let Some(ChartSummary { figure, detail, html }) = self.crop_alert().await
        {
            // `detail` already includes the time.
            return ChartCard { figure, detail, html, as_of: None, ..card };
        }
        let is_unreadable = matches!(chart, Err(ApiError::Failed { .. }));
        // The chart of an action compares two periods, which need their own labels.
        if id == record.id.into() {
            card.metric = chart.as_ref().ok().and_then(Chart::to_metric).map(Arc::new);
        }
        if let Some(chart) = chart.ok().and_then(|chart| chart.summarize()) {
            let headline = record.summary().filter(|_| chart.figure.is_empty());
            return ChartCard {
                figure: headline
                    .map_or(chart.figure, |summary| summary.headline.rounded().phrase()),
                detail: chart.detail,
                html: chart.html,
                ..card
            };
        }
        if is_unreadable || check_reads().is_err() {
            card.warning.get_or_insert_with(|| "Evidence unavailable".to_owned());
        }
        card.links.svg.clear();
        card.links.csv.clear();
        match (&record.what, record.summary()) {
            _ if is_blob_redacted(self.state, record) => {}
            (EvidenceKind::Material { material: Material::Picture { shows }, .. }, _) => {
                card.html = format_html!("<img src=\"/i/{}/{id}/raw\" alt=\"{shows}\">", self.slug)
                    .into_string();
            }
            (_, Some(_)) => {
                card.figure = describe_result(self.state, record).headline.rounded().phrase()
            }
            (_, None) => card.detail = "No chart available".to_owned(),
        }
        card
    }

    /// The alert's most complete chart, cropped to its data, with the same headline value as the
    /// overview's alert section.
    async fn crop_alert(&self) -> Option<ChartSummary> {
        let alert = self.service.summarize_alert_chart(self.ledger, self.state).await.ok()??;
        let data = Window { start: alert.points.first()?.0, end: alert.points.last()?.0 };
        let html =
            self.service.load_chart(self.ledger, self.state, alert.evidence?.into(), false, None);
        let html = html.await.ok()?.crop(data).summarize()?.html;
        let detail = alert.qualify_figure();
        Some(ChartSummary { figure: alert.figure, detail, html })
    }
}

fn list_actions(
    state: &State,
    window: Window,
    charted: AnyId,
) -> Vec<(ActionId, String, Option<Verdict>)> {
    let shown = state.actions.values().filter(|action| {
        let done = action.done.as_ref();
        charted == action.id.into()
            || done.is_some_and(|done| window.start < done.at && done.at < window.end)
    });
    let latest = shown.rev().take(MAX_ACTIONS).map(|action| {
        let title = state.title(action.id).unwrap_or(&action.text);
        let judged = judge_action(state, action);
        let verdict = match (current_verdict(state, action), judged.status) {
            // A card has no room to say more than "improved", which would read as a cure.
            _ if judged.is_better_but_failing() => None,
            (Some(Verdict::StatedAfterwards), ActionStatus::Improved) => Some(Verdict::Improved),
            (Some(Verdict::StatedAfterwards), ActionStatus::NoEffect) => Some(Verdict::None),
            (Some(Verdict::StatedAfterwards), ActionStatus::Worse) => Some(Verdict::Worse),
            (verdict, _) => verdict,
        };
        (action.id, headline(title, MAX_ACTION_CHARS), verdict)
    });
    let mut actions: Vec<_> = latest.collect();
    actions.reverse();
    actions
}

fn find_warning(state: &State, record: &Evidence) -> Option<&'static str> {
    if is_blob_redacted(state, record) {
        return Some("Redacted");
    }
    let summary = record.summary()?;
    match summary.outcome {
        Outcome::CouldNotAsk => Some("Query failed"),
        _ if !summary.missing.is_empty() => Some("Partial result"),
        _ if summary.truncated.is_some() => Some("Truncated result"),
        Outcome::Zero if !absence_of(state, record.id)?.holds() => Some("Unverified zero"),
        _ => None,
    }
}

fn is_blob_redacted(state: &State, record: &Evidence) -> bool {
    raw_of(record).is_some_and(|raw| is_redacted(state, &raw.body))
}
