//! Sentences and tables for a [`Distribution`], shared by pages, CSV files and exports.

use super::{Broker, Distribution, Remedy, Samples, Shortfall, Totals, Unavailability};
use evidence::display::format_share;
use evidence::reading::{Cell, Column, ColumnRole, Table};
use evidence::values::number::Number;
use std::collections::BTreeMap;

impl Distribution {
    /// The caption of a chart or table: coverage first, then the totals if they are known.
    pub fn describe(&self) -> String {
        let mut sentences = self.describe_coverage();
        sentences.extend(self.describe_faults());
        sentences.extend(self.totals().into_iter().flat_map(Totals::describe));
        sentences.extend(self.describe_replicas());
        sentences.join(" ")
    }

    /// Which brokers are missing or down, and why there is no total. Empty if there is nothing to
    /// qualify.
    pub fn describe_coverage(&self) -> Vec<String> {
        let mut sentences: Vec<String> = self.describe_reporting().into_iter().collect();
        let mut list = |title: &str, includes: &dyn Fn(&Broker) -> bool| {
            let names: Vec<String> = self
                .counts
                .brokers
                .iter()
                .filter(|broker| includes(broker))
                .map(|broker| self.label(broker))
                .collect();
            sentences
                .extend((!names.is_empty()).then(|| format!("{title}: {}.", names.join("; "))));
        };
        list("Not in any ISR", &|broker| broker.out == Some(Unavailability::InSyncNowhere));
        list("Replicas still being added", &|broker| {
            broker.out == Some(Unavailability::BeingAdded)
        });
        list("Did not report", &|broker| broker.out == Some(Unavailability::DidNotReport));
        list("Not in the cluster", &|broker| self.departed.contains(&broker.id));
        sentences.extend(self.describe_isr_gaps());
        sentences.extend(
            self.coverage.shortfall.map(|reason| format!("Not enough data for a total: {reason}.")),
        );
        sentences
    }

    fn describe_reporting(&self) -> Option<String> {
        let reporting = self.coverage.reporting?;
        if self.coverage.shortfall == Some(Shortfall::UnknownBrokers) {
            return Some(format!("Brokers reporting: {reporting}."));
        }
        let age = self.coverage.oldest_sample_secs().filter(|secs| *secs > 0);
        let age = age
            .map_or_else(String::new, |secs| format!("; the oldest sample used is {secs} s old"));
        Some(format!("{reporting} of {} brokers reported{age}.", self.coverage.expected))
    }

    /// The counts of unhealthy partitions that are known, and what would fix a skew.
    pub fn describe_replicas(&self) -> Vec<String> {
        let counts = [
            ("Without a leader", self.counts.no_leader.filter(|count| *count > 0)),
            ("Under-replicated", self.replicas.under_replicated),
            ("Not on the preferred leader", self.replicas.non_preferred),
        ];
        let is_degraded = self.replicas.under_replicated.is_some_and(|count| count > 0);
        // Neither an election nor a reassignment brings a broker, a disk or a controller back.
        let totals = self.totals().filter(|_| !self.needs_repair());
        let remedy = totals.and_then(Totals::remedy).map(|remedy| match remedy {
            Remedy::Election if is_degraded => "A preferred leader election would fix the skew once the preferred replicas are in sync.",
            Remedy::Election => "A preferred leader election would fix the skew.",
            Remedy::PossiblyElection if is_degraded => "A preferred leader election may fix the skew once the preferred replicas are in sync.",
            Remedy::PossiblyElection => "A preferred leader election may fix the skew; kafka-topics --describe output would tell.",
            Remedy::Reassignment => "The skew needs a reassignment; an election would not fix it.",
        });
        let counts =
            counts.into_iter().filter_map(|(title, count)| Some(format!("{title}: {}.", count?)));
        counts.chain(self.describe_offline()).chain(remedy.map(str::to_owned)).collect()
    }

    /// What the partitions without a leader wait for, if their assignment is known.
    fn describe_offline(&self) -> Option<String> {
        let offline = self.counts.no_leader.filter(|count| *count > 0)?;
        let most_preferred = self.replicas.most_preferred?;
        let is_even = self.totals().is_some_and(|totals| !totals.is_skewed(most_preferred));
        let assignment = if is_even { "The assignment is even. " } else { "" };
        let is_down = |broker: &&Broker| broker.out == Some(Unavailability::InSyncNowhere);
        let down: Vec<&Broker> = self.counts.brokers.iter().filter(is_down).collect();
        let awaited = match down.as_slice() {
            [only] => self.label(only),
            _ => "an in-sync replica".to_owned(),
        };
        let subject = if offline == 1 { "partition is" } else { "partitions are" };
        Some(format!("{assignment}{offline} {subject} offline until {awaited} returns."))
    }

    /// One row per broker, and one for partitions without a leader.
    pub fn table(&self) -> Table {
        let brokers: Vec<&Broker> = self.counts.brokers.iter().collect();
        let columns = vec![
            Column::new("broker", ColumnRole::Key),
            Column::new("partitions led", ColumnRole::Count),
            Column::new("ratio to balanced", ColumnRole::Value),
        ];
        let rows = brokers.iter().map(|broker| {
            vec![Cell::Text(broker.name()), Cell::count(broker.led), self.ratio_cell(broker)]
        });
        let mut table = Table { columns, rows: rows.collect(), total: None };
        append_column(&mut table, "replicas", &brokers, |broker| broker.replicas);
        append_column(&mut table, "following", &brokers, Broker::following);
        append_column(&mut table, "in sync", &brokers, |broker| broker.in_sync);
        self.append_sample_columns(&mut table, &brokers);
        if let Some(count) = self.counts.no_leader.filter(|count| *count > 0) {
            let mut row = vec![Cell::Text("no leader".to_owned()), Cell::count(Some(count))];
            row.resize(table.columns.len(), Cell::None);
            table.rows.push(row);
        }
        table
    }

    /// A broker's multiple of [`Totals::even_share`]; empty if the total is unknown, or the broker is
    /// missing.
    pub fn ratio_cell(&self, broker: &Broker) -> Cell {
        let led = broker.led.filter(|_| !self.is_missing(broker));
        round_ratio(self.totals().zip(led).and_then(|(totals, led)| totals.ratio(led)))
    }

    /// Adds sample age and count to a table whose rows are `brokers`.
    pub fn append_sample_columns(&self, table: &mut Table, brokers: &[&Broker]) {
        let samples = |broker: &Broker| -> Samples {
            self.coverage.samples.get(&broker.id).copied().unwrap_or_default()
        };
        append_column(table, "sample age (s)", brokers, |broker| samples(broker).age_secs);
        append_column(table, "samples in 5 min", brokers, |broker| samples(broker).count);
    }
}

impl<'a> Totals<'a> {
    /// One broker's share among all expected brokers, as stored findings may quote it: "broker 1
    /// leads 6 of 9 partitions, 2.00 times an even share".
    pub fn describe_share(self, broker: &Broker) -> String {
        let (counts, led) = (&self.0.counts, broker.led.unwrap_or(0));
        // Brokers that the metric omits would lower the even share.
        let bound = if counts.only_leaders { "at least " } else { "" };
        let ratio = self.find_restored_ratio(led).filter(|_| counts.brokers.len() > 1);
        let ratio = ratio
            .map_or_else(String::new, |ratio| format!(", {bound}{ratio:.2} times an even share"));
        format!("{} leads {led} of {} partitions{ratio}", broker.called(), self.led())
    }

    fn find_restored_ratio(self, led: u64) -> Option<f64> {
        (self.led() > 0).then(|| led as f64 / self.restored_share())
    }

    /// `None` unless missing brokers make [`Self::restored_share`] differ from the even share.
    pub fn describe_restored(self) -> Option<String> {
        let counts = &self.0.counts;
        let is_told =
            self.count_reporting() < counts.brokers.len() && counts.no_leader.unwrap_or(0) == 0;
        is_told.then(|| {
            let (share, brokers) = (self.restored_share(), counts.brokers.len());
            format!(
                "With every broker back, balanced would be {share:.0} on each of {brokers} brokers."
            )
        })
    }

    fn describe(self) -> Vec<String> {
        let (counts, led, missing) = (&self.0.counts, self.led(), self.0.list_missing());
        let mut brokers = self.by_load();
        brokers.retain(|(broker, _)| !missing.contains(broker));
        let of_all = counts
            .no_leader
            .map_or_else(String::new, |offline| format!(" of {}", led.saturating_add(offline)));
        let total = format!("{led}{of_all} partitions have a leader");
        let mut sentences = Vec::new();
        // While partitions are offline, an even share of the others is nothing to aim for.
        if let [(first, most), .., (last, fewest)] = brokers.as_slice()
            && counts.no_leader.unwrap_or(0) == 0
        {
            let (share, reporting) = (self.even_share(), self.count_reporting());
            sentences.push(if missing.is_empty() {
                format!("{total}; balanced would be {share:.0} on each of {reporting} brokers.")
            } else {
                format!("{total}; the {reporting} brokers that report lead {share:.0} on average.")
            });
            let (first, last) = (self.0.label(first), self.0.label(last));
            sentences.extend(
                (most > fewest)
                    .then(|| format!("Most: {first} ({most}). Fewest: {last} ({fewest}).")),
            );
        } else {
            sentences.push(format!("{total}."));
        }
        sentences.extend(
            counts
                .only_leaders
                .then(|| "Any brokers that lead nothing are not in this metric.".to_owned()),
        );
        sentences
    }

    /// The rack or node that leads most for its size: name, partitions led, and percentage of its
    /// share among all expected brokers, as stored findings may quote it.
    pub fn heaviest_group(self) -> Option<(String, u64, String)> {
        let named = self.groups().into_iter().filter_map(|(name, group)| {
            Some((name?, group.led, self.find_restored_ratio(group.led)? / group.brokers as f64))
        });
        let (name, led, ratio) = named.max_by(|one, other| one.2.total_cmp(&other.2))?;
        Some((name.to_owned(), led, format_share(ratio)))
    }

    /// One row per rack or node; `None` if no broker has one.
    pub fn group_table(self) -> Option<Table> {
        let groups = Some(self.groups()).filter(|groups| groups.keys().any(Option::is_some))?;
        let mut columns = vec![Column::new("rack or node", ColumnRole::Key)];
        columns.extend(
            ["brokers", "without a number", "partitions led"]
                .map(|name| Column::new(name, ColumnRole::Count)),
        );
        columns.push(Column::new("ratio to balanced", ColumnRole::Value));
        let row = |(name, group): (Option<&str>, Group)| {
            let mut row = vec![Cell::Text(name.unwrap_or("not known").to_owned())];
            row.extend(
                [group.brokers, group.unavailable, group.led].map(|count| Cell::count(Some(count))),
            );
            row.push(round_ratio(self.group_ratio(&group)));
            row
        };
        Some(Table { columns, rows: groups.into_iter().map(row).collect(), total: None })
    }

    fn groups(self) -> BTreeMap<Option<&'a str>, Group> {
        let mut groups: BTreeMap<Option<&str>, Group> = BTreeMap::new();
        for (broker, led) in self.by_load() {
            let group = groups.entry(broker.group.as_deref()).or_default();
            group.brokers += 1;
            group.reporting += u64::from(!self.0.is_missing(broker));
            group.unavailable +=
                u64::from(broker.out.is_some() || self.0.departed.contains(&broker.id));
            group.led = group.led.saturating_add(led);
        }
        groups
    }

    /// The mean ratio of its brokers that report.
    fn group_ratio(self, group: &Group) -> Option<f64> {
        let ratio = self.ratio(group.led).filter(|_| group.reporting > 0)?;
        Some(ratio / group.reporting as f64)
    }
}

/// The brokers of one rack or node.
#[derive(Default)]
struct Group {
    brokers: u64,
    reporting: u64,
    unavailable: u64,
    led: u64,
}

/// Adds a column, unless it would be empty.
fn append_column(
    table: &mut Table,
    name: &str,
    brokers: &[&Broker],
    count: impl Fn(&Broker) -> Option<u64>,
) {
    if brokers.iter().any(|broker| count(broker).is_some()) {
        table.columns.push(Column::new(name, ColumnRole::Count));
        for (row, broker) in table.rows.iter_mut().zip(brokers) {
            row.push(Cell::count(count(broker)));
        }
    }
}

fn round_ratio(ratio: Option<f64>) -> Cell {
    ratio.and_then(|ratio| Number::parse(&format!("{ratio:.2}"))).map_or(Cell::None, Cell::Number)
}
