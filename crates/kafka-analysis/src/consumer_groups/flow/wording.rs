//! Puts a [`Flow`] into one sentence, and into a title that names the offset that moved most.

use super::{Change, Flow};
use evidence::display::{format_count, format_share, format_value};
use scan::changes::format_figure;

/// Rates of steady traffic differ by less than this factor from one period to another.
const MIN_CHANGE: f64 = 1.1;

impl Change {
    fn has_risen(self) -> bool {
        self.usual.is_some_and(|usual| self.recent > MIN_CHANGE * usual)
    }

    fn has_fallen(self) -> bool {
        self.usual.is_some_and(|usual| MIN_CHANGE * self.recent < usual)
    }

    fn measure_distance(self) -> f64 {
        self.usual.map_or(0.0, |usual| (self.recent - usual).abs())
    }

    /// Such as `rose from 3.3/s to 18/s`.
    fn describe_rate(self) -> String {
        let recent = format_rate(self.recent);
        match self.usual.map(format_rate) {
            Some(usual) if self.has_risen() => format!("rose from {usual} to {recent}"),
            Some(usual) if self.has_fallen() => format!("fell from {usual} to {recent}"),
            Some(_) => format!("stayed near {recent}"),
            None => format!("ran at {recent}"),
        }
    }
}

impl Flow {
    /// A sentence without its full stop, such as `On orders-3, where billing lags, writes stayed near 5/s,
    /// and commits fell from 5/s to 2/s`.
    pub fn describe(&self) -> String {
        let clauses: Vec<String> =
            self.describe_writes().into_iter().chain(self.describe_commits()).collect();
        let (partitions, group) = (self.name_read_partitions(), &self.group);
        let place = if self.is_partial {
            format!("On {partitions}, where {group} lags (not all of its partitions were read)")
        } else {
            format!("On {partitions}, where {group} lags")
        };
        if clauses.is_empty() {
            return format!("{place}, the offsets have too few samples for a rate");
        }
        format!("{place}, {}", clauses.join(", and "))
    }

    /// `None` if neither offset differs from the baseline in a way that adds lag.
    pub(crate) fn write_title(&self) -> Option<String> {
        let (group, partitions) = (&self.group, self.name_partitions());
        if let Some(stop) = self.stop {
            let stopped = match self.partitions.len() {
                count if count == stop.partitions => partitions,
                _ => format!("{} of {partitions} where it lags", stop.partitions),
            };
            return Some(format!("Consumer group {group} stopped committing on {stopped}"));
        }
        if self.rewound.is_some() {
            return Some(format!("Consumer group {group} moved its offsets back on {partitions}"));
        }
        let writes = self.writes.filter(|writes| writes.has_risen());
        let commits = self.commits.filter(|commits| commits.has_fallen());
        let commit_distance = commits.map_or(0.0, Change::measure_distance);
        let Some(writes) = writes.filter(|writes| writes.measure_distance() > commit_distance)
        else {
            return commits.map(|_| format!("Consumer group {group} slowed down on {partitions}"));
        };
        Some(match self.share.filter(|share| share.has_risen()) {
            Some(Change { usual: Some(usual), recent }) => format!(
                "{} received {} of the topic's writes, normally {}",
                self.name_read_partitions(),
                format_share(recent),
                format_share(usual)
            ),
            _ => format!("Writes to {} {}", self.name_read_partitions(), writes.describe_rate()),
        })
    }

    fn describe_writes(&self) -> Option<String> {
        let rate = self.writes?.describe_rate();
        Some(match self.share.filter(|share| share.has_risen() && self.has_more_writes()) {
            Some(Change { usual: Some(usual), recent }) => {
                let [usual, recent] = [usual, recent].map(format_share);
                format!("writes {rate} (from {usual} to {recent} of the topic's)")
            }
            _ => format!("writes {rate}"),
        })
    }

    fn has_more_writes(&self) -> bool {
        self.writes.is_some_and(Change::has_risen)
    }

    fn describe_commits(&self) -> Option<String> {
        let rate = self.commits.map(Change::describe_rate);
        let Some(stop) = self.stop else {
            return Some(match self.rewound.map(|count| format_value(count, "messages")) {
                Some(count) => format!("commits {} after moving back by {count}", rate?),
                None => format!("commits {}", rate?),
            });
        };
        let since = stop.since.day_time();
        if stop.partitions < self.partitions.len() {
            let rate = rate.map(|rate| format!("{rate} and ")).unwrap_or_default();
            let count = stop.partitions;
            return Some(format!(
                "commits {rate}have stood still on {count} of them since {since} UTC"
            ));
        }
        let usual = self.commits.and_then(|commits| commits.usual).filter(|usual| *usual > 0.0);
        let usual = usual.map(|usual| format!(", normally {},", format_rate(usual)));
        Some(format!("commits{} have stood still since {since} UTC", usual.unwrap_or_default()))
    }

    /// For a statement that may hold for further partitions.
    /// Its single partition, or else the topic of all its partitions.
    pub(crate) fn list_objects(&self) -> Vec<String> {
        match self.partitions.as_slice() {
            [only] => vec![only.clone()],
            _ => self.topic.iter().cloned().collect(),
        }
    }

    fn name_partitions(&self) -> String {
        let bound = if self.is_partial { "at least " } else { "" };
        format!("{bound}{}", self.name_read_partitions())
    }

    /// The name of a single partition, or else their number.
    fn name_read_partitions(&self) -> String {
        if let [only] = self.partitions.as_slice() {
            return only.clone();
        }
        let topic = self.topic.as_ref().map(|topic| format!(" of {topic}")).unwrap_or_default();
        format!("{}{topic}", format_count(self.partitions.len(), "partition"))
    }
}

fn format_rate(rate: f64) -> String {
    format_figure(rate, "/s")
}
