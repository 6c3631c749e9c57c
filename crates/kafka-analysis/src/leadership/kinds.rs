//! Classifies evidence by its use on the leadership page.

use analysis::framework::selection::{is_broker_info, query_of};
use evidence::query::promql;
use evidence::query::promql::context::has_context;
use kafka::placement::is_placement_query;
use kafka::throttling::is_throttling_query;
use kafka::{
    Missing, Origin, RequestQueryKind, Signal, is_moves_query, is_scrapes_query, origin_of,
};
use ledger::id::EvidenceId;
use ledger::model::event::Material;
use ledger::model::state::{Evidence, EvidenceKind, State};

/// Whether the evidence is text that may contain tool output.
pub(super) fn is_text(record: &Evidence) -> bool {
    matches!(
        &record.what,
        EvidenceKind::Material {
            material: Material::Paste | Material::File { .. },
            raw: Some(_),
            ..
        }
    )
}

/// Whether the evidence is an instant query of partition leadership.
pub(super) fn is_snapshot(state: &State, id: EvidenceId) -> bool {
    let run = state.evidence.get(&id).and_then(|record| query_of(record));
    run.is_some_and(|(query, _)| query.ask.is_instant() && origin_of(query.ask.text()).is_some())
}

/// Whether the evidence may list a consumer group's topics.
pub(super) fn may_list_groups(record: &Evidence) -> bool {
    is_text(record)
        || !is_placement(record)
            && query_of(record).is_some_and(|(query, _)| selects_consumer_metrics(query.ask.text()))
}

/// Whether a reading may have the leader of each partition, rather than only counts.
pub(super) fn may_name_partitions(record: &Evidence) -> bool {
    let lists_leaders = |text: &str| {
        matches!(origin_of(text), Some((Origin::Exporter, _)))
            && promql::counted_label(text).is_none()
    };
    is_text(record) || query_of(record).is_some_and(|(query, _)| lists_leaders(query.ask.text()))
}

/// Whether the evidence has the writes, the lag and single partitions of each leader.
pub(super) fn is_placement(record: &Evidence) -> bool {
    query_of(record).is_some_and(|(query, _)| is_placement_query(query.ask.text()))
}

/// Whether the evidence shows when brokers throttled their clients.
pub(super) fn shows_throttling(record: &Evidence) -> bool {
    query_of(record)
        .is_some_and(|(query, _)| query.ask.is_range() && is_throttling_query(query.ask.text()))
}

/// The source of leader counts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Provenance {
    Metric(Origin),
    /// Pasted output.
    Tool,
}

/// The source of evidence that may count all topics; `None` for a query that selects topics or a
/// consumer group.
pub(super) fn find_unfiltered_source(record: &Evidence) -> Option<Provenance> {
    if is_text(record) {
        return Some(Provenance::Tool);
    }
    let EvidenceKind::Run(run) = &record.what else { return None };
    let text = run.query.ask.text();
    let is_filtered = selects_consumer_metrics(text)
        || ["topic", "partition"].iter().any(|label| promql::has_matcher_on(text, label));
    origin_of(text).filter(|_| !is_filtered).map(|(origin, _)| Provenance::Metric(origin))
}

fn selects_consumer_metrics(query: &str) -> bool {
    query.contains("consumergroup")
        && promql::metric_names(query).iter().any(|name| name.contains("consumergroup"))
}

/// Whether the evidence shows when the leadership exporter was scraped.
pub(super) fn is_scrape_health(record: &Evidence) -> bool {
    query_of(record).is_some_and(|(query, _)| is_scrapes_query(query.ask.text()))
}

/// Whether the evidence records leadership moves or reassignments.
pub(super) fn is_leader_moves(record: &Evidence) -> bool {
    query_of(record).is_some_and(|(query, _)| is_moves_query(query.ask.text()))
}

/// Whether the evidence has several series of a metric other than leader counts.
fn is_signal(record: &Evidence) -> bool {
    let is_other_metric = query_of(record)
        .is_some_and(|(query, series)| series > 2 && origin_of(query.ask.text()).is_none());
    is_other_metric
        && !is_for_queue_map(record)
        && !is_broker_info(record)
        && !is_scrape_health(record)
        && !is_leader_moves(record)
}

/// Whether the evidence is a default for ranking: a stall signal that covers several brokers.
pub(super) fn is_ranking_signal(record: &Evidence) -> bool {
    is_signal(record) && matches_signal(record, |_| true)
}

/// Whether the evidence is a default for assessing brokers: network processor idle time. Queue
/// length is not, because it always reads zero on combined broker/controller pods.
pub(super) fn is_condition_signal(record: &Evidence) -> bool {
    matches_signal(record, |signal| *signal == Signal::ProcessorIdle)
}

/// Whether the evidence shows broker stalls over time. It must have a single metric, because mixed
/// samples cannot be told apart.
pub(super) fn shows_stalls(record: &Evidence) -> bool {
    let Some((query, _)) = query_of(record) else { return false };
    query.ask.is_range()
        && is_signal(record)
        && matches_signal(record, |signal| {
            matches!(signal, Signal::FollowerLocalTime | Signal::ProcessorIdle)
        })
        && measures_one_metric(query.ask.text())
}

fn measures_one_metric(query: &str) -> bool {
    has_context(query) || promql::metric_names(query).len() == 1
}

/// `wanted` is asked only about the signals that Inquest knows.
fn matches_signal(record: &Evidence, wanted: fn(&Signal) -> bool) -> bool {
    // Rates of change and sums over brokers have another scale, or no brokers.
    !is_for_queue_map(record)
        && query_of(record)
            .and_then(|(query, _)| Signal::find_known(query.ask.text()))
            .is_some_and(|signal| wanted(&signal))
}

/// The queue map's queries name the same metrics as a signal, but mix them or count their samples.
fn is_for_queue_map(record: &Evidence) -> bool {
    let kind = query_of(record).and_then(|(query, _)| RequestQueryKind::classify(query));
    matches!(kind, Some(RequestQueryKind::Complete | RequestQueryKind::Scrapes))
}

/// Whether the evidence counts leaderless partitions.
pub(super) fn counts_leaderless(record: &Evidence) -> bool {
    query_of(record)
        .is_some_and(|(query, _)| Missing::of(query.ask.text()) == Some(Missing::Offline))
}

/// Whether evidence counts, for several brokers, partitions that lack followers.
pub(super) fn counts_missing_followers(record: &Evidence) -> bool {
    let counts = |text: &str| {
        matches!(Missing::of(text), Some(Missing::UnderReplicated | Missing::UnderMinIsr))
    };
    query_of(record).is_some_and(|(query, series)| series > 1 && counts(query.ask.text()))
}

/// Whether the evidence is meant for a Kafka page rather than for a chart of its own.
pub(super) fn is_analysis_input(record: &Evidence) -> bool {
    let is_counts =
        |text: &str| origin_of(text).is_some() || text.contains("consumergroup_members");
    query_of(record).is_some_and(|(query, _)| is_counts(query.ask.text()))
        || is_placement(record)
        || shows_throttling(record)
        || is_for_queue_map(record)
        || is_broker_info(record)
        || is_scrape_health(record)
}
