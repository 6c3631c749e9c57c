//! Reduces a reading of the present, or stored evidence, to each broker's counts and state.

use super::Loader;
use super::cards::MAX_SEARCHED_BYTES;
use super::headline::{describe_coverage, list_idle, qualify_remedy};
use super::history::{BrokerHistory, ClusterHistory};
use super::model::chart_leaders;
use super::populations::PartitionSet;
use super::ranked::RankedRow;
use analysis::framework::registry::{Builder, Context, EvidenceStore, Shared};
use evidence::reading::Series;
use evidence::time::{Micros, Window};
use kafka::{Broker, Condition, CountChange, Distribution, PresentCounts, Totals, Unavailability};
use ledger::id::EvidenceId;
use service_types::error::ApiError;
use service_types::leaders::{Balance, BrokerLeaders, BrokerState, Leaders, Span};
use service_types::records::LeadershipParams;
use std::sync::Arc;

/// What is known of a broker up to a reading. A span or a period ends at the time of the reading if it
/// may have lasted until then.
#[derive(Default)]
struct Past {
    spans: Vec<Span>,
    blocked: Vec<Window>,
}

/// The first reading, whose past comes from the response to the query of the history.
pub fn start_leaders(counts: &PresentCounts, history: &[Series], at: Micros) -> Leaders {
    describe_present(counts, at, |broker, _| Past {
        spans: join_spans(&counts.list_changes(broker, history), at),
        blocked: cut_periods(counts.list_blocked_periods(broker, history), at),
    })
}

/// A reading that follows `previous` without a gap.
pub fn continue_leaders(counts: &PresentCounts, previous: &Leaders, at: Micros) -> Leaders {
    let mut leaders = describe_present(counts, at, |_, name| {
        let own = previous.brokers.iter().find(|broker| broker.name == name);
        let Some(own) = own else { return Past::default() };
        let mut past = Past { spans: own.spans.clone(), blocked: own.blocked.clone() };
        if let Some(last) = past.spans.last_mut().filter(|last| last.end == previous.at) {
            last.end = at;
        }
        if let Some(last) = past.blocked.last_mut().filter(|last| last.end == previous.at) {
            last.end = at;
        }
        past
    });
    leaders.coarse_history = previous.coarse_history;
    leaders
}

fn describe_present(
    counts: &PresentCounts,
    at: Micros,
    find_past: impl Fn(&Broker, &str) -> Past,
) -> Leaders {
    let brokers = &counts.distribution.counts().brokers;
    let to_row = |broker: &Broker| RankedRow {
        broker: broker.clone(),
        value: None,
        condition: counts.find_condition(broker),
        measured: String::new(),
    };
    let rows: Vec<RankedRow> = brokers.iter().map(to_row).collect();
    let mut leaders = summarize(&counts.distribution, &rows, at);
    for (shown, broker) in leaders.brokers.iter_mut().zip(brokers) {
        let past = find_past(broker, &shown.name);
        shown.spans = past.spans;
        shown.blocked = past.blocked;
        end_blocked(
            &mut shown.blocked,
            at,
            counts.find_condition(broker) == Some(Condition::Blocked),
        );
        end_with(
            &mut shown.spans,
            CountChange { at, led: broker.led.filter(|_| broker.out.is_none()) },
        );
    }
    write_summary(&mut leaders, &counts.distribution);
    leaders
}

/// A change is dated a second before the reading, so that only the current count has a span up to it.
fn end_with(spans: &mut Vec<Span>, CountChange { at, led }: CountChange) {
    let start = at.plus_secs(-1);
    if let Some(last) = spans.last_mut().filter(|last| last.end == at) {
        if Some(last.led) == led {
            return;
        }
        last.end = start;
    }
    spans.retain(|span| span.start < span.end);
    spans.extend(led.map(|led| Span { start, end: at, led }));
}

/// Like [`end_with`], so that only a broker that is blocked now has a period up to the reading.
fn end_blocked(periods: &mut Vec<Window>, at: Micros, is_blocked: bool) {
    let change = at.plus_secs(-1);
    match periods.last_mut().filter(|last| last.end == at) {
        Some(last) if !is_blocked => last.end = change,
        None if is_blocked => periods.push(Window { start: change, end: at }),
        _ => {}
    }
    periods.retain(|period| period.start < period.end);
}

fn cut_periods(periods: Vec<Window>, end: Micros) -> Vec<Window> {
    let begun = periods.into_iter().filter(|period| period.start < end);
    begun.map(|period| Window { end: period.end.min(end), ..period }).collect()
}

/// Each count holds until the next change, and the last one until `end`.
fn join_spans(changes: &[CountChange], end: Micros) -> Vec<Span> {
    let ends = changes.iter().skip(1).map(|change| change.at).chain([end]);
    let mut spans: Vec<Span> = Vec::new();
    for (change, end) in changes.iter().zip(ends) {
        match (spans.last_mut(), change.led) {
            (Some(last), Some(led)) if last.end == change.at && last.led == led => last.end = end,
            (_, Some(led)) => spans.push(Span { start: change.at, end, led }),
            (_, None) => {}
        }
    }
    spans
}

/// The counts at the end of the evidence that the Leadership page shows by default, unless another query
/// reaches further in time.
pub async fn load_stored_leaders(context: &dyn Context) -> Result<Option<Leaders>, ApiError> {
    let build: Builder =
        Box::new(|store| Box::pin(async move { Ok(Arc::new(read_stored(store).await) as Shared) }));
    let seq = context.evidence().state().seq;
    let shared = context.recall("leadership leaders".to_owned(), seq, build).await?;
    Ok(shared.downcast_ref::<Option<Leaders>>().cloned().flatten())
}

async fn read_stored(store: &dyn EvidenceStore) -> Option<Leaders> {
    let loader = Loader::new(store);
    let readings = loader.list_readings_up_to(MAX_SEARCHED_BYTES).await;
    let mut reading = loader.select_reading(None, None, &readings).await.ok()?.reading?;
    let find_end = |id: &EvidenceId| Some(loader.state.find_run(*id)?.query.window.end);
    let selected_end = find_end(&reading.id).max(reading.times().last().copied());
    // Of several queries that end together, the last one of this reversed list is the preferred one.
    if let Some(latest) = readings.iter().rev().max_by_key(|id| find_end(id))
        && find_end(latest) > selected_end
        && let Some(later) = loader.load_reading(*latest).await
    {
        reading = later;
    }
    let end = *reading.times().last()?;
    let mut has_all_partitions = false;
    // Like the Leadership page, it shows the widest set of partitions that was counted at that time.
    if let Some(partition_set) = PartitionSet::take(loader.state, &reading, end)
        && let Some(widest) = loader.list_sets(partition_set, end, &readings).await.first()
    {
        has_all_partitions = widest.is_all;
        if widest.partition_set.id != reading.id {
            reading = loader.load_reading(widest.partition_set.id).await?;
        }
    }
    let title = loader.state.title(reading.id).filter(|_| !has_all_partitions);
    let at = *reading.times().last()?;
    // The history of other evidence may count other topics.
    let over = reading.id.to_string();
    let params = LeadershipParams { at: at.rfc3339(), over, ..LeadershipParams::default() };
    let (analysis, _) = loader.analyze(reading, params, &[], Micros(0)).await.ok()?;
    let rows = analysis.ranking.as_ref().map_or(&[][..], |ranked| &ranked.rows);
    let mut leaders = summarize(&analysis.snapshot.distribution, rows, analysis.snapshot.at);
    leaders.population = title.map(str::to_owned);
    let stored = &analysis.snapshot.distribution.counts().brokers;
    for (shown, broker) in leaders.brokers.iter_mut().zip(stored) {
        let periods = analysis.list_blocked(broker);
        if periods.iter().any(|period| (period.start..period.end).contains(&at)) {
            shown.state = shown.state.max(BrokerState::Blocked);
        }
        shown.blocked = cut_periods(periods, at);
    }
    if let Some(history) = &analysis.history {
        for shown in &mut leaders.brokers {
            let own = history.brokers.iter().find(|broker| broker.label == shown.name);
            shown.spans = own.map(|own| list_stored_spans(history, own, at)).unwrap_or_default();
        }
    }
    write_summary(&mut leaders, &analysis.snapshot.distribution);
    Some(leaders)
}

pub(super) fn list_stored_spans(
    history: &ClusterHistory,
    broker: &BrokerHistory,
    end: Micros,
) -> Vec<Span> {
    let mut changes = Vec::new();
    for (&at, led) in history.times.iter().zip(&broker.sampled) {
        changes.push(CountChange { at, led: led.filter(|_| !broker.inferred_at.contains(&at)) });
        if history.gaps.iter().any(|gap| gap.start == at) {
            changes.push(CountChange { at, led: None });
        }
    }
    join_spans(&changes, end)
}

/// Everything but the past and the sentences.
fn summarize(distribution: &Distribution, rows: &[RankedRow], at: Micros) -> Leaders {
    let (all, missing) = (&distribution.counts().brokers, distribution.list_missing());
    let mut leaders = Leaders::default();
    for broker in all {
        let row = rows.iter().find(|row| row.broker.id == broker.id);
        let shown = BrokerLeaders {
            name: broker.label(all),
            led: broker.led,
            state: match row.and_then(|row| row.condition) {
                _ if distribution.has_offline_directory(broker) => BrokerState::DirectoryOffline,
                Some(Condition::Blocked) => BrokerState::Blocked,
                Some(Condition::Elevated) => BrokerState::Elevated,
                Some(Condition::Starting) => BrokerState::Starting,
                _ if missing.contains(&broker)
                    || broker.out == Some(Unavailability::DidNotReport) =>
                {
                    BrokerState::NotReporting
                }
                _ => BrokerState::Normal,
            },
            ..BrokerLeaders::default()
        };
        leaders.brokers.push(shown);
    }
    leaders.at = at;
    leaders.even_share = distribution.totals().map(Totals::even_share);
    leaders.balance = judge_balance(distribution);
    leaders.circumstances = distribution.circumstances();
    leaders
}

fn write_summary(leaders: &mut Leaders, distribution: &Distribution) {
    let chart = chart_leaders(leaders);
    let headline = chart.headline();
    let mut advice = distribution.describe_replicas();
    advice.extend(qualify_remedy(distribution).map(str::to_owned));
    let lines =
        [headline.rest, describe_coverage(distribution, &chart).join(" "), advice.join(" ")];
    leaders.summary = headline.lead;
    leaders.caveats = lines.into_iter().filter(|line| !line.is_empty()).collect();
}

fn judge_balance(distribution: &Distribution) -> Balance {
    if distribution.counts().no_leader > Some(0) {
        return Balance::Leaderless;
    }
    match distribution.faults() {
        faults if faults.lacks_controller => return Balance::NoController,
        faults if !faults.offline_directories.is_empty() => return Balance::DirectoryOffline,
        faults if faults.fenced > 0 => return Balance::BrokerFenced,
        _ => {}
    }
    let Some(totals) = distribution.totals() else { return Balance::Unknown };
    if !distribution.list_missing().is_empty() {
        return Balance::BrokerMissing;
    }
    let has_excess = totals.by_load().first().is_some_and(|(_, led)| totals.is_skewed(*led));
    // In a large cluster, the partitions of an idle broker add little to any of the others.
    if has_excess || !list_idle(distribution).is_empty() { Balance::Skewed } else { Balance::Even }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_broker_that_stops_reporting_has_a_gap_instead_of_a_zero() {
        let time = Micros::from_secs;
        let change = |secs, led| CountChange { at: time(secs), led };
        let span = |start, end, led| Span { start: time(start), end: time(end), led };
        let changes =
            [change(0, Some(14)), change(15, Some(14)), change(30, None), change(60, Some(0))];
        let mut spans = join_spans(&changes, time(90));
        end_with(&mut spans, change(90, Some(14)));
        assert_eq!(spans, [span(0, 30, 14), span(60, 89, 0), span(89, 90, 14)]);
    }

    #[test]
    fn only_a_broker_that_is_still_blocked_has_a_period_up_to_the_reading() {
        let time = Micros::from_secs;
        let period = |start, end| Window { start: time(start), end: time(end) };
        let read = |history: Vec<Window>, is_blocked| {
            let mut periods = cut_periods(history, time(90));
            end_blocked(&mut periods, time(90), is_blocked);
            periods
        };
        assert_eq!(read(vec![period(30, 105)], true), [period(30, 90)]);
        assert_eq!(read(vec![period(30, 105)], false), [period(30, 89)]);
        assert_eq!(read(vec![period(30, 45)], true), [period(30, 45), period(89, 90)]);
    }
}
