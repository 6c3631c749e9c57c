//! The charts of an incident: as ECharts options for browsers, as SVG for pages without scripts and for files.

use super::effects::naming;
use super::parsing::parse_body;
use super::picks::{query_of, read_measurement};
use super::redact::is_gone;
use super::results::{raw_of, reading_of, step_of};
use super::{Engine, failed, leadership};
use crate::bodies::Bodies;
use crate::drawing::{Drawings, Size};
use app::api::error::ApiError;
use app::api::records::LeadershipAsk;
use app::charts::{Asked, EffectChart, Noted, Side, chart_json, distribution_json, effect_json, on_clock, with_noted};
use evidence::entries::{Entry, Overview, scan_entries};
use evidence::kafka::{self, Distribution, KnownBrokers, Listing, LoggedRequest, logged_requests};
use evidence::promql;
use evidence::query::Ask;
use evidence::reading::{Data, Series};
use evidence::time::{Micros, Window};
use ledger::event::MomentKind;
use ledger::id::{ActionId, AnyId, EvidenceId, LedgerId};
use ledger::post_mortem::{Charts, Document, charts_of};
use ledger::rules::{Verdict, moved, verdict_of};
use ledger::state::{Evidence, State, What};
use std::sync::Arc;

impl Engine {
    /// The ECharts option of a thing's chart as JSON, with what was noted on it unless it is to stand `alone`; `Missing` where there is
    /// nothing to draw. Of a chart over time only what lies in `near` is shown, if that is given, with all the points that there is room for.
    pub async fn chart(&self, ledger: &LedgerId, state: &State, id: AnyId, alone: bool, near: Option<Window>) -> Result<String, ApiError> {
        let parse = option_of(self.bodies.as_ref(), ledger, state, id, near);
        let option = match id {
            AnyId::EvidenceId(id) => self.0.charts.get_or_parse(ledger, state, id, near.map(|near| (near.start, near.end)), parse).await?,
            _ => parse.await?,
        };
        let option = on_clock(option, near);
        Ok(if alone { option } else { marked(state, id, option) })
    }

    /// The ECharts option of one series of a measured action's metric, with the noise of that series.
    pub async fn series_chart(&self, ledger: &LedgerId, state: &State, id: ActionId, series: &str) -> Result<String, ApiError> {
        effect_option(self.bodies.as_ref(), ledger, state, id, Some(series)).await
    }

    /// An ECharts option as an SVG element.
    pub async fn drawn(&self, option: String, size: Size) -> Result<Arc<str>, ApiError> {
        self.0.drawings.draw(option, size).await.map_err(failed)
    }

    /// The drawings of a document; see [`draw_all`].
    pub async fn drawings(&self, ledger: &LedgerId, state: &State, document: &Document) -> Charts {
        draw_all(&self.0.drawings, self.bodies.as_ref(), ledger, state, document).await
    }
}

/// Draws every chart of a document. One that can't be drawn is left out: its caption stands alone then.
pub async fn draw_all(drawings: &Drawings, bodies: &dyn Bodies, ledger: &LedgerId, state: &State, document: &Document) -> Charts {
    let mut charts = Charts::new();
    for id in charts_of(document) {
        // Who leads is shown beside who stalls, as its own page has it.
        let ranking = match id {
            AnyId::EvidenceId(id) if is_moment_of_leadership(state, id) => {
                let ask = LeadershipAsk { of: id.to_string(), ..LeadershipAsk::default() };
                leadership::ranking_option(bodies, ledger, state, ask).await.ok()
            }
            _ => None,
        };
        let option = match ranking {
            Some(option) => Ok(option),
            None => option_of(bodies, ledger, state, id, None).await.map(|option| marked(state, id, option)),
        };
        let drawn = match option {
            Ok(option) => drawings.draw(option, Size::WIDE).await.map_err(failed),
            Err(error) => Err(error),
        };
        match drawn {
            Ok(drawing) => {
                charts.insert(id, drawing);
            }
            Err(ApiError::Missing) => {}
            Err(error) => tracing::warn!(%id, %error, "a chart of a document was not drawn"),
        }
    }
    charts
}

/// Whether evidence counts who leads at one time.
fn is_moment_of_leadership(state: &State, id: EvidenceId) -> bool {
    let asked = state.evidence.get(&id).and_then(|record| query_of(record));
    asked.is_some_and(|(query, _)| matches!(query.ask, Ask::PromqlInstant { .. }) && kafka::origin_of(query.ask.text()).is_some())
}

/// The ECharts option of a thing's chart as JSON: of evidence what it says, of a measured action its effect. `Missing` where there is
/// nothing to draw.
async fn option_of(bodies: &dyn Bodies, ledger: &LedgerId, state: &State, id: AnyId, near: Option<Window>) -> Result<String, ApiError> {
    match id {
        AnyId::EvidenceId(id) => read(bodies, ledger, state, id, move |record, bytes| evidence_option(record, bytes, near)).await,
        AnyId::ActionId(id) => effect_option(bodies, ledger, state, id, None).await,
        _ => Err(ApiError::Missing),
    }
}

/// A chart with what stands across it.
fn marked(state: &State, id: AnyId, option: String) -> String {
    let AnyId::EvidenceId(id) = id else { return option };
    let (noted, further) = noted(state, id);
    with_noted(option, &noted, further)
}

/// The most actions and changes on a chart.
const ACTS: usize = 20;

/// What stands across a chart: the moments that cite its evidence, and what was done to the system while it was read, actions before changes.
/// What fell does not. With it, how many more there are.
fn noted(state: &State, id: EvidenceId) -> (Vec<Noted>, usize) {
    let window = state.evidence.get(&id).and_then(|record| if let What::Run(run) = &record.what { Some(run.query.window) } else { None });
    let inside = |at: Micros| window.is_some_and(|window| window.start < at && at < window.end);
    let stands = |id: AnyId| !state.fallen.contains_key(&id);
    let cited_by = state.cited_by.get(&id.into());
    let cites = |id: AnyId| cited_by.is_some_and(|by| by.contains(&id));
    let changes = state.moments.values().filter(|moment| moment.kind == MomentKind::Change && !cites(moment.id.into()));
    let act = |id: AnyId, at, until| Noted { id, at, until, series: String::new() };
    let actions = state.actions.values().filter_map(|action| {
        let at = action.done.as_ref()?.at;
        // A band as long as it was given to settle.
        let settle_secs = action.expects.as_ref().map(|(_, effect)| i64::from(effect.settle_secs)).filter(|secs| *secs > 0);
        Some(act(action.id.into(), at, settle_secs.map(|secs| at.plus_secs(secs))))
    });
    let changes = changes.map(|moment| act(moment.id.into(), moment.occurred.at, None));
    let is_shown = |act: &Noted| inside(act.at) && stands(act.id);
    let (acts, further) = first_acts(actions.filter(is_shown), changes.filter(is_shown));
    let moments = cited_by.into_iter().flatten().filter_map(|id| if let AnyId::MomentId(id) = id { state.moments.get(id) } else { None });
    let moments = moments.map(|moment| Noted {
        id: moment.id.into(),
        at: moment.occurred.at,
        until: moment.occurred.until,
        series: moment.told.series.clone(),
    });
    (moments.filter(|noted| stands(noted.id)).chain(acts).collect(), further)
}

/// As many actions and changes as a chart has room for, actions first, and how many more there are.
fn first_acts(actions: impl Iterator<Item = Noted>, changes: impl Iterator<Item = Noted>) -> (Vec<Noted>, usize) {
    let mut acts: Vec<Noted> = actions.chain(changes).collect();
    let further = acts.len().saturating_sub(ACTS);
    acts.truncate(ACTS);
    (acts, further)
}

/// The chart of an answer, or of a pasted text that is understood.
fn evidence_option(record: &Evidence, bytes: &[u8], near: Option<Window>) -> Option<String> {
    if let What::Material { .. } = record.what {
        return distribution_json(&leadership_of(std::str::from_utf8(bytes).ok()?)?);
    }
    let (query, mut reading) = reading_of(record, bytes)?;
    kafka::led_alone(&mut reading, query.ask.text());
    let asked = Asked {
        query,
        step_secs: step_of(query),
        unanswered: reading.unanswered,
        near,
        unit: &reading.headline.unit,
        description: &reading.sentence(),
    };
    chart_json(&reading.data, &asked)
}

/// What a pasted text says, where it is understood.
pub(super) enum Understood {
    /// Who leads how much, by `kafka-topics --describe` or rpk.
    Leadership(Distribution),
    /// Requests as a broker logged them.
    Requests(Vec<LoggedRequest>),
    /// Things with a time: a log, a chat, a table.
    Entries(Overview),
}

/// Reads a pasted text that was recorded then; none if it is nothing that is known. Entries go to `visit`.
pub(super) fn understood(bytes: &[u8], recorded: Micros, visit: impl FnMut(Entry)) -> Option<Understood> {
    let text = std::str::from_utf8(bytes).ok()?;
    if let Some(leadership) = leadership_of(text) {
        return Some(Understood::Leadership(leadership));
    }
    let requests = logged_requests(text);
    if requests.is_empty() {
        scan_entries(text, recorded, visit).ok().map(Understood::Entries)
    } else {
        Some(Understood::Requests(requests))
    }
}

fn leadership_of(text: &str) -> Option<Distribution> {
    Some(Listing::parse(text)?.distribution(&KnownBrokers::default()))
}

/// The chart of what an action did to its metric, or to one series of it, by the name under which that was compared.
async fn effect_option(
    bodies: &dyn Bodies,
    ledger: &LedgerId,
    state: &State,
    id: ActionId,
    series: Option<&str>,
) -> Result<String, ApiError> {
    let action = state.actions.get(&id).ok_or(ApiError::Missing)?;
    let (Some(done), Some((_, effect)), Some((_, before, after))) = (&action.done, &action.expects, &action.measured) else {
        return Err(ApiError::Missing);
    };
    let mut first = read(bodies, ledger, state, before.evidence, held).await?;
    let mut second = read(bodies, ledger, state, after.evidence, held).await?;
    let (before, after) = match series {
        None => (before, after),
        Some(series) => {
            let name_of = naming(&first.series, &second.series);
            first.series.retain(|one| name_of(one) == series);
            second.series.retain(|one| name_of(one) == series);
            before.series.get(series).zip(after.series.get(series)).ok_or(ApiError::Missing)?
        }
    };
    let option = effect_json(&EffectChart {
        before: Side { window: first.window, series: &first.series },
        after: Side { window: second.window, series: &second.series },
        done: done.at,
        // Each of several series has a noise of its own.
        noise: before.low.parse().ok().zip(before.high.parse().ok()).filter(|_| before.series.is_empty()),
        expected: (verdict_of(action) != Some(Verdict::StatedAfterwards)).then_some(effect.direction),
        unit: &first.unit,
        step_secs: first.step_secs,
        leaves_out: promql::leaves_out(effect.ask.text()),
        description: &format!(
            "{} {}Before ({}) and after ({}): {}.",
            action.text,
            series.map_or_else(String::new, |series| format!("{series}. ")),
            before.evidence,
            after.evidence,
            moved(before, after).replace('`', "")
        ),
    });
    option.ok_or(ApiError::Missing)
}

/// The series of an answer, and what is needed to read them.
pub(super) struct Held {
    pub window: Window,
    pub series: Vec<Series>,
    pub unit: String,
    pub step_secs: Option<u32>,
}

pub(super) fn held(record: &Evidence, bytes: &[u8]) -> Option<Held> {
    let (query, reading) = read_measurement(record, bytes)?;
    let Data::Series { series } = reading.data else { return None };
    Some(Held { window: query.window, series, unit: reading.headline.unit, step_secs: step_of(query) })
}

/// Reads a body again and makes something of it, away from the threads that wait. `Missing` where there is no body or nothing to make.
pub(super) async fn read<T: Send + 'static>(
    bodies: &dyn Bodies,
    ledger: &LedgerId,
    state: &State,
    id: EvidenceId,
    make: impl FnOnce(&Evidence, &[u8]) -> Option<T> + Send + 'static,
) -> Result<T, ApiError> {
    let record = state.evidence.get(&id).ok_or(ApiError::Missing)?;
    let raw = raw_of(record).filter(|raw| !is_gone(state, &raw.body)).ok_or(ApiError::Missing)?;
    let record = record.clone();
    parse_body(bodies, ledger, raw, move |bytes| make(&record, bytes)).await?.ok_or(ApiError::Missing)
}

#[cfg(test)]
mod tests {
    use super::*;
    use ledger::id::MomentId;

    #[test]
    fn many_deploys_hide_no_action_and_are_counted() {
        let mark = |id: AnyId| Noted { id, at: Micros(0), until: None, series: String::new() };
        let actions = (1..=3).map(|number| mark(ActionId(number).into()));
        let deploys = (1..=25).map(|number| mark(MomentId(number).into()));
        let (shown, further) = first_acts(actions, deploys);
        assert_eq!(shown.iter().filter(|noted| matches!(noted.id, AnyId::ActionId(_))).count(), 3);
        assert_eq!((shown.len(), further), (20, 8));
    }
}
