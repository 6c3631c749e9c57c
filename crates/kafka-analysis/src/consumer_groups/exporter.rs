//! Reads consumer groups from the series of kafka_exporter, KMinion, OpenTelemetry or Amazon MSK.

use super::Reading;
use super::leaders::Leaders;
use super::trends::Snapshot;
use analysis::framework::registry::BlobContent;
use analysis::framework::selection::{keep_within, query_of, series_of};
use evidence::query::{QuerySpec, promql};
use evidence::reading::{Data, Series};
use evidence::telemetry::spellings::GroupExporter;
use evidence::time::{Micros, Window};
use file_readers::files::readers::groups::{Group, PartitionOffset};
use kafka::placement::is_placement_query;
use ledger::model::state::{Evidence, EvidenceKind};
use std::collections::{BTreeMap, BTreeSet};

/// The exporter's offset and lag for a partition without a commit.
const NO_COMMIT: i64 = -1;
const MEMBER_CAVEAT: &str =
    " kafka_exporter can miss the members of groups on the new consumer protocol (KIP-848).";

/// A group, a topic and a partition. The last two are absent for a member count.
type Key<'a> = (&'a str, Option<(&'a str, u32)>);

/// What the exporter's metrics say about one [`Key`].
#[derive(Default)]
struct Values {
    lag: Option<i64>,
    offset: Option<i64>,
    members: Option<i64>,
}

/// Whether the evidence selects the exporter's series without aggregating them.
pub(super) fn is_snapshot(record: &Evidence) -> bool {
    let EvidenceKind::Run(run) = &record.what else { return false };
    let text = run.query.ask.text();
    let first = text.trim_start().split(['{', '(', ' ', '\n']).next();
    first.and_then(find_exporter).is_some() && !is_placement_query(text)
}

/// The exporter that has this metric of lag or members, which a source may have given a prefix.
fn find_exporter(metric: &str) -> Option<&'static GroupExporter> {
    let mut exporters = GroupExporter::ALL.iter();
    exporters.find(|exporter| metric.ends_with(exporter.lag) || metric.ends_with(exporter.members))
}

/// The exporter whose lag a query or a metric's name mentions.
fn find_lag_exporter(text: &str) -> Option<&'static GroupExporter> {
    GroupExporter::ALL.iter().find(|exporter| text.contains(exporter.lag))
}

/// Whether a snapshot's query asks for lag, rather than only for members.
pub(super) fn selects_lag(record: &Evidence) -> bool {
    matches!(&record.what, EvidenceKind::Run(run) if find_lag_exporter(run.query.ask.text()).is_some())
}

/// Whether the evidence is a sum of lag over time.
pub(super) fn is_history(record: &Evidence) -> bool {
    let Some(QuerySpec::PromqlRange { text, .. }) = query_of(record).map(|(query, _)| &query.ask)
    else {
        return false;
    };
    // A range selector would make it a rate of change.
    text.starts_with("sum")
        && !text.contains('[')
        && !is_placement_query(text)
        && matches!(promql::metric_names(text).as_slice(), [name] if find_lag_exporter(name).is_some())
}

/// The group, time and value of the highest lag in a history, during the impact if it covers that.
pub(super) fn find_peak(
    blob: BlobContent<'_>,
    impact: Option<Window>,
) -> Option<(String, Micros, f64)> {
    let (_, series) = series_of(blob)?;
    find_peak_in(&series, impact)
}

/// Like [`find_peak`], in the series of a response.
pub(super) fn find_peak_in(
    series: &[Series],
    impact: Option<Window>,
) -> Option<(String, Micros, f64)> {
    let times = list_times(series, impact);
    let points = series.iter().flat_map(|one| one.points.iter().map(move |point| (one, point)));
    let (one, point) = points
        .filter(|(_, point)| times.contains(&point.at) && point.value.value().is_finite())
        .max_by(|(_, one), (_, other)| one.value.value().total_cmp(&other.value.value()))?;
    let group = GroupExporter::ALL.iter().find_map(|exporter| one.label(exporter.group_label))?;
    Some((group.to_owned(), point.at, point.value.value()))
}

/// The sample times during the impact, or all if there are none.
fn list_times(series: &[Series], impact: Option<Window>) -> BTreeSet<Micros> {
    let mut times = series.iter().flat_map(|one| &one.points).map(|point| point.at).collect();
    keep_within(&mut times, impact);
    times.into_iter().collect()
}

/// The time with the most lag in total. Ties go to the latest.
fn find_worst_time(series: &[Series], lag: &str, impact: Option<Window>) -> Option<Micros> {
    let mut totals: BTreeMap<Micros, f64> =
        list_times(series, impact).into_iter().map(|at| (at, 0.0)).collect();
    let lags =
        series.iter().filter(|one| one.label("__name__").is_some_and(|name| name.ends_with(lag)));
    for point in lags.flat_map(|one| &one.points) {
        totals.entry(point.at).and_modify(|total| *total += point.value.value().max(0.0));
    }
    totals.into_iter().max_by(|one, other| one.1.total_cmp(&other.1)).map(|(at, _)| at)
}

/// Reads the groups at the time of a response that has the most lag during the impact.
pub(super) fn read(blob: BlobContent<'_>, impact: Option<Window>) -> Option<Reading> {
    let (query, response) = blob.response()?;
    let Data::Series { series } = &response.data else { return None };
    let (id, text) = (blob.record.id, query.ask.text());
    let exporter = find_lag_exporter(text)
        .or_else(|| promql::metric_names(text).iter().find_map(|name| find_exporter(name)))?;
    let Exported { at, mut snapshot, shows_commits, member_caveat, conflict } =
        read_series(series, exporter, impact)?;
    let omissions = response.truncated.iter().chain(&response.missing);
    let mut warnings: Vec<String> =
        omissions.map(|reason| format!("{id} is incomplete: {reason}.")).collect();
    if [exporter.topic_label, exporter.partition_label]
        .iter()
        .any(|label| promql::has_matcher_on(text, label))
        || text.contains(['<', '>'])
    {
        warnings.push(format!("{id} selects only some partitions, so totals may be higher."));
    }
    snapshot.omits_partitions = !warnings.is_empty();
    warnings.extend(conflict);
    Some(Reading {
        id,
        at,
        origin: exporter.name,
        snapshot,
        shows_commits,
        member_caveat,
        warnings,
    })
}

/// The part of a [`Reading`] that follows from the series alone.
pub(super) struct Exported {
    pub at: Micros,
    pub snapshot: Snapshot,
    pub shows_commits: bool,
    pub member_caveat: &'static str,
    /// A warning that exporters disagree.
    pub conflict: Option<String>,
}

pub(super) fn read_series(
    series: &[Series],
    exporter: &GroupExporter,
    impact: Option<Window>,
) -> Option<Exported> {
    let at = find_worst_time(series, exporter.lag, impact)?;
    let (mut values, mut has_conflicts) = (BTreeMap::<Key<'_>, Values>::new(), false);
    for one in series {
        let Some((key, value)) = read_sample(one, exporter, at) else { continue };
        let name = one.label("__name__").unwrap_or_default();
        let known = if name.ends_with(exporter.lag) {
            &mut values.entry(key).or_default().lag
        } else if name.ends_with(exporter.members) {
            &mut values.entry(key).or_default().members
        } else if exporter.offset.is_some_and(|offset| name.ends_with(offset)) {
            &mut values.entry(key).or_default().offset
        } else {
            continue;
        };
        has_conflicts |= known.is_some_and(|known| known != value);
        *known = (*known).max(Some(value));
    }
    let shows_commits = values.values().any(|known| known.offset.is_some());
    Some(Exported {
        at,
        snapshot: Snapshot {
            groups: build_groups(values),
            leaders: Leaders::read(series, at),
            omits_partitions: false,
        },
        shows_commits,
        member_caveat: if *exporter == GroupExporter::STANDARD { MEMBER_CAVEAT } else { "" },
        conflict: has_conflicts
            .then(|| "Several exporters report different values. The highest is shown.".to_owned()),
    })
}

fn read_sample<'a>(
    series: &'a Series,
    exporter: &GroupExporter,
    at: Micros,
) -> Option<(Key<'a>, i64)> {
    if exporter.lag_name.is_some_and(|name| series.label("name") != Some(name)) {
        return None;
    }
    let group = series.label(exporter.group_label)?;
    let value = series.points.iter().find(|point| point.at == at)?.value.value();
    let partition = series.label(exporter.partition_label).and_then(|number| number.parse().ok());
    let key = (group, series.label(exporter.topic_label).zip(partition));
    #[expect(clippy::cast_possible_truncation, reason = "offsets and counts are integers")]
    value.is_finite().then_some((key, value as i64))
}

fn build_groups(values: BTreeMap<Key<'_>, Values>) -> Vec<Group> {
    let mut groups: BTreeMap<&str, Group> = BTreeMap::new();
    for ((name, place), Values { lag, offset, members }) in values {
        let group = groups.entry(name).or_default();
        let Some((topic, partition)) = place else {
            group.member_count = members.and_then(|count| u64::try_from(count).ok());
            continue;
        };
        let committed = offset.filter(|offset| *offset != NO_COMMIT);
        let lag = lag.filter(|lag| committed.is_some() || *lag != NO_COMMIT);
        let end = committed.zip(lag).map(|(offset, lag)| offset.saturating_add(lag));
        let topic = topic.to_owned();
        group.partitions.push(PartitionOffset {
            topic,
            partition,
            committed,
            end,
            lag,
            member: None,
        });
    }
    groups.into_iter().map(|(name, group)| Group { name: name.to_owned(), ..group }).collect()
}
