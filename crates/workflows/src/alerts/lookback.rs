//! Reads and records the two weeks before the alert, usually in at most four queries.
//!
//! The first counts the rule's series, and so decides how much the source can afford. The next two
//! read the metric and the firings. The last either repeats one of those over a shorter time, or
//! measures the normal level. A fault that is older than its rule takes one more, for the firings that
//! `ALERTS` lacks. They are stored as supporting requests of the alert's chart,
//! so that no page takes them for the latest result.

use super::first_look::{FirstLook, Skip};
use super::lanes::{Lane, LanePermit};
use super::rule::Rule;
use core_services::parsing::compute;
use core_services::queries::runs::RunRequest;
use core_services::queries::targets::SourceFacts;
use core_services::requests::actors::system_caller;
use core_services::requests::ids;
use evidence::query::Query;
use evidence::reading::Series;
use ledger::id::EvidenceId;
use ledger::model::event::{Event, EvidenceEvent, ItemEvent, QueryEnd};
use ledger::model::linked_runs::RunLink;
use ledger::model::state::State;
use ledger::rules::episodes::{Lookback, Shortfall};
use recovery::episodes::{LookbackPlan, LookbackRule};
use service_types::error::ApiError;
use std::collections::BTreeMap;
use std::convert::identity;
use std::future::pending;
use std::time::Duration;

/// The chat's summary waits for the history, so a query gets less time than a source usually allows.
const MAX_QUERY_TIME: Duration = Duration::from_secs(10);
/// The time for the whole history, including the wait behind those of other alerts in a storm.
const MAX_TIME: Duration = Duration::from_secs(45);

const SERIES_COUNT_TITLE: &str = "Number of series behind the alert";
const CHART_TITLE: &str = "History of the alert's metric";
const FIRINGS_TITLE: &str = "Earlier episodes of the rule";
const LEVEL_TITLE: &str = "The alert's metric before the fault";

/// Sends the queries of one history.
struct LookbackReader<'a> {
    first_look: &'a FirstLook,
    permit: LanePermit,
    alert_chart: EvidenceId,
    has_spare_query: bool,
}

struct Answer {
    id: EvidenceId,
    series: Vec<Series>,
}

impl FirstLook {
    /// `None` unless this first look has charted a live rule, and could read and record its history.
    /// Most incidents need none, so a failure is not among the omissions.
    pub(super) async fn look_back(&self) -> Option<Lookback> {
        let is_live = |rule: &&Rule| self.service.sources.is_live_source(&rule.target.source);
        let rule = self.charted_rule.get().filter(is_live)?;
        let read = self.service.tasks.timeout(MAX_TIME, self.read_lookback(rule)).await.ok()?;
        let log = |skip: &Skip| tracing::debug!(ledger = %self.ledger, %skip, "read no history");
        let lookback = read.inspect_err(log).ok()?;
        self.record(|_| vec![lookback.to_event()]).await.ok()?;
        Some(lookback)
    }

    async fn read_lookback(&self, rule: &Rule) -> Result<Lookback, Skip> {
        let Self { service, ledger, firing, .. } = self;
        let source = &rule.target.source;
        let permit = self.acquire_lane(source, Lane::Lookbacks).await?;
        let state = service.incidents.state(ledger).await?;
        let (alert, alert_chart) =
            state.alert().zip(state.find_alert_chart()).ok_or(ApiError::Missing)?;
        let labels = alert.labels.unwrap_or_default();
        let narrowed =
            LookbackRule::new(firing, &rule.condition, rule.hold_secs, &labels, alert.recovery)
                .ok_or_else(|| Skip::because("its expression is not PromQL"))?;

        let mut reader =
            LookbackReader { first_look: self, permit, alert_chart, has_spare_query: true };
        let counts = reader.run(SERIES_COUNT_TITLE, narrowed.write_series_count()).await??;
        let plan =
            narrowed.plan(&counts.series, service.follower.find_limits(source, &BTreeMap::new()));
        let mut plan = plan.ok_or(Shortfall::SourceLimit)?;
        let mut chart = reader.read(CHART_TITLE, &mut plan, LookbackPlan::write_chart).await?;
        let firings = reader.read_firings(&mut plan, &chart).await?;
        // If only the firings had to be shortened, the older part of the chart may hide episodes.
        let start = plan.write_chart().window.start;
        chart.series.iter_mut().for_each(|series| series.points.retain(|point| point.at >= start));

        let (used_plan, onset) =
            (plan.clone(), ledger::rules::onset(&state).unwrap_or(alert.started));
        let conclude = move || used_plan.conclude(&chart.series, &firings.series, onset);
        let mut lookback = compute(ledger, conclude).await?;
        (lookback.chart, lookback.firings) = (Some(chart.id), Some(firings.id));
        let needs_level = lookback.normal.is_some() && reader.has_spare_query;
        if let Some(healthy) = lookback.healthy.filter(|_| needs_level)
            && let Ok(Ok(level)) = reader.run(LEVEL_TITLE, plan.write_level(healthy)).await
        {
            lookback.normal = LookbackPlan::read_level(&level.series).or(lookback.normal);
        }
        Ok(lookback)
    }
}

impl From<Shortfall> for Skip {
    fn from(why: Shortfall) -> Self {
        Self::because(why.describe())
    }
}

impl LookbackReader<'_> {
    /// Adds the firings of the expression to those of `ALERTS`, if the metric failed before the rule existed.
    async fn read_firings(
        &mut self,
        plan: &mut LookbackPlan,
        chart: &Answer,
    ) -> Result<Answer, Skip> {
        let recorded = self.read(FIRINGS_TITLE, plan, LookbackPlan::write_firings).await?;
        let Some(record_start) = plan.find_late_record(&chart.series, &recorded.series) else {
            return Ok(recorded);
        };
        let mut by_expression = plan.clone();
        by_expression.use_expression();
        match self.run(FIRINGS_TITLE, by_expression.write_firings()).await? {
            Ok(mut firings) => {
                *plan = by_expression;
                firings.series.extend(recorded.series);
                Ok(firings)
            }
            Err(why) => {
                plan.cut_at(record_start, why);
                Ok(recorded)
            }
        }
    }

    /// Tries again over a shorter time, if a query is left for that.
    async fn read(
        &mut self,
        title: &'static str,
        plan: &mut LookbackPlan,
        write: fn(&LookbackPlan) -> Query,
    ) -> Result<Answer, Skip> {
        loop {
            match self.run(title, write(plan)).await? {
                Ok(answer) => return Ok(answer),
                Err(why) if std::mem::take(&mut self.has_spare_query) => plan.shorten(why),
                Err(why) => return Err(why.into()),
            }
        }
    }

    /// The inner error says why the source gave no complete answer.
    async fn run(
        &self,
        title: &'static str,
        query: Query,
    ) -> Result<Result<Answer, Shortfall>, Skip> {
        let FirstLook { service, ledger, .. } = self.first_look;
        let submit = || async {
            let state = service.incidents.state(ledger).await?;
            let mut request = RunRequest::beside(&state, self.alert_chart, query.clone())?;
            request.link = Some(RunLink::ProbeOf(self.alert_chart));
            request.describe = Some(Box::new(move |id: EvidenceId| {
                Event::Item(ItemEvent::Titled { item: id.into(), title: title.to_owned() })
            }));
            service
                .queries
                .enqueue(&system_caller(), (ledger, &state), &ids::command(), request)
                .await
        };
        let id = self.permit.submit_when_admitted(submit).await?;
        let has_ended = |state: &State| !state.is_pending(id);
        let ending = service.incidents.wait_until(ledger, &has_ended, pending());
        let Ok(state) = service.tasks.timeout(MAX_QUERY_TIME, ending).await else {
            self.first_look
                .record(|state| cancel_slow_query(state, id).into_iter().collect::<Vec<_>>())
                .await?;
            self.permit.count_failure().await;
            return Ok(Err(Shortfall::SlowSource));
        };
        let state = state?;
        let answer = state.find_run(id).and_then(|run| run.answer()).ok_or(ApiError::Missing)?;
        self.permit.count_answer(answer).await;
        Ok(match &answer.summary.reason {
            None if answer.summary.missing.is_empty() => {
                Ok(Answer { id, series: self.first_look.parse_series(&state, id, identity).await? })
            }
            Some(reason) if reason.code == "timed_out" => Err(Shortfall::SlowSource),
            Some(reason) if reason.code.starts_with("too_many") => Err(Shortfall::SourceLimit),
            _ => Err(Shortfall::FailedQuery),
        })
    }
}

fn cancel_slow_query(state: &State, evidence: EvidenceId) -> Option<Event> {
    let why = "the first look could not wait any longer for the alert's history".to_owned();
    let how = QueryEnd::Cancelled;
    state.is_pending(evidence).then_some(Event::Evidence(EvidenceEvent::QueryEnded {
        evidence,
        how,
        why,
    }))
}
