//! Every sentence about who leads how much: missing brokers first, then faults, then the brokers
//! that are stalled or over their share, and last what happened at other times.

use super::episodes::{Episode, History, Peak, Rise, is_even};
use super::levels::Level;
use super::{LeadershipBroker, LeadershipChart};
use evidence::display::format_grouped;
use evidence::time::{Micros, Window};
use std::cmp::Reverse;

/// More brokers than this are counted instead of named.
const MAX_NAMED: usize = 3;
/// The chart shows every stall, so the headline has room for only the longest at other times.
const MAX_OTHER_STALLS: usize = 2;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LeadershipHeadline {
    /// The main sentence, after one that names any missing broker.
    pub lead: String,
    /// Further sentences. May be empty.
    pub rest: String,
    /// Whether the lead describes trouble that lasts at the chosen time.
    pub is_alarming: bool,
}

impl LeadershipChart {
    /// Says who leads too much or is missing, how much, and when.
    pub fn headline(&self) -> LeadershipHeadline {
        let writer = Writer::new(self, History::of(self));
        let mut sentences = writer.describe_chosen_time();
        // A missing broker comes first, but must not hide what its absence has led to.
        let lead_sentences = sentences.len().min(1 + usize::from(!writer.missing.is_empty()));
        if writer.share.is_none() {
            sentences.push("Not enough data to compare the brokers.".to_owned());
        }
        let mut rest = sentences.split_off(lead_sentences.max(1).min(sentences.len()));
        rest.extend(writer.describe_other_times());
        let is_alarming = !writer.missing.is_empty()
            || !self.circumstances.faults.is_empty()
            || writer.describe_idle().is_some()
            || self.brokers.iter().any(|broker| broker.is_slow || writer.stands_out(broker));
        LeadershipHeadline { lead: sentences.join(" "), rest: rest.join(" "), is_alarming }
    }

    /// The headline's sentences about the chosen time alone, for a text that states that time itself.
    pub fn describe_moment(&self) -> Vec<String> {
        Writer::new(self, History::empty(self)).describe_chosen_time()
    }
}

struct Writer<'a> {
    chart: &'a LeadershipChart,
    history: History<'a>,
    /// The even share at the chosen time.
    share: Option<f64>,
    /// The brokers that do not report at the chosen time.
    missing: Vec<&'a LeadershipBroker>,
    /// Whether the chart goes on to show other counts or states than those of the chosen time.
    is_past: bool,
}

impl<'a> Writer<'a> {
    fn new(chart: &'a LeadershipChart, history: History<'a>) -> Self {
        let is_missing =
            |broker: &&LeadershipBroker| broker.has_missed_scrape || broker.led.is_none();
        Self {
            chart,
            share: chart.even_share(),
            missing: chart.brokers.iter().filter(is_missing).collect(),
            is_past: history.changes_after(chart.at),
            history,
        }
    }

    fn describe_chosen_time(&self) -> Vec<String> {
        let mut sentences: Vec<String> = self.describe_missing().into_iter().collect();
        sentences.extend(self.chart.circumstances.faults.iter().cloned());
        let brokers = self.describe_brokers();
        // A broker that is blocked or over its share is greater news than the rise of all the others.
        if self.chart.brokers.iter().any(|broker| self.stands_out(broker)) {
            // After that broker's sentence, "the other brokers" would seem to leave it out.
            sentences
                .extend(brokers.into_iter().chain(self.describe_rise("In all, the reporting")));
        } else {
            sentences.extend(self.describe_rise("The other").into_iter().chain(brokers));
        }
        sentences.extend(self.describe_idle());
        sentences
    }

    fn stands_out(&self, broker: &LeadershipBroker) -> bool {
        broker.is_blocked || self.is_over_share(broker)
    }

    fn is_over_share(&self, broker: &LeadershipBroker) -> bool {
        Level::of(broker.led, self.share) == Level::Over
    }

    /// Whether the partitions of the missing brokers are known to be elsewhere. Otherwise their
    /// scrapes may merely have failed.
    fn are_missing_gone(&self) -> bool {
        let is_accounted_for = self.chart.circumstances.is_total_known
            || self.share.is_some() && self.measure_rise().is_some();
        is_accounted_for && self.missing.iter().all(|broker| broker.led.is_none())
    }

    fn list_current_absences(&self) -> Vec<Episode> {
        let find =
            |broker: &&LeadershipBroker| self.find_current(self.history.list_absences(broker));
        self.missing.iter().map(find).collect::<Option<_>>().unwrap_or_default()
    }

    fn measure_rise(&self) -> Option<Rise> {
        let start =
            self.list_current_absences().iter().map(|absence| absence.window.start).min()?;
        self.history.measure_rise(start, |broker| broker.led)
    }

    fn describe_missing(&self) -> Option<String> {
        let names = name_brokers(&self.missing)?;
        if self.chart.circumstances.is_partial {
            return Some(format!("The response is partial, and has no count of {names}."));
        }
        let state = if self.are_missing_gone() { "missing" } else { "not reporting" };
        let shared = self.list_current_absences().into_iter().reduce(intersect);
        let predicate = self.describe_state(self.missing.len(), state, shared);
        Some(format!("{names} {}.", predicate.replacen("been not", "not been", 1)))
    }

    fn describe_rise(&self, opening: &str) -> Option<String> {
        let reporting = self.chart.count_reporting();
        if self.share.is_none() || reporting.brokers == self.chart.brokers.len() {
            return None;
        }
        let subject = if reporting.brokers == 1 { "broker" } else { "brokers" };
        let verb = self.conjugate_lead(reporting.brokers);
        let led = self.describe_partitions(&format_grouped(reporting.led));
        let before = self.measure_rise().map(|rise| format_grouped(rise.before));
        let rise = before.map(|before| format!(", up from {before}")).unwrap_or_default();
        Some(format!("{opening} {subject} {verb} {led}{rise}."))
    }

    /// The blocked brokers, the one that leads most if that is news, and the slow ones.
    fn describe_brokers(&self) -> Vec<String> {
        let brokers = &self.chart.brokers;
        let is_stalled = |broker: &&LeadershipBroker| broker.is_blocked || broker.is_slow;
        let mut named: Vec<&LeadershipBroker> = brokers.iter().filter(is_stalled).collect();
        named.sort_by_key(|broker| Reverse((broker.is_blocked, broker.led)));
        let omitted = named.len().saturating_sub(MAX_NAMED);
        named.truncate(MAX_NAMED);
        let is_only_news = named.is_empty()
            && self.missing.is_empty()
            && self.chart.circumstances.faults.is_empty();
        if let Some(even) = self.describe_even().filter(|_| is_only_news) {
            return vec![even];
        }
        if let Some(busiest) = brokers.iter().min_by_key(|broker| Reverse(broker.led))
            && (is_only_news && self.share.is_some() || self.is_over_share(busiest))
            && !named.iter().any(|broker| broker.name == busiest.name)
        {
            let place = named.partition_point(|broker| broker.is_blocked);
            named.insert(place, busiest);
        }
        let mut sentences: Vec<String> =
            named.iter().map(|broker| self.describe_broker(broker)).collect();
        sentences.extend((omitted > 0).then(|| format!("Other stalled brokers: {omitted}.")));
        sentences
    }

    fn describe_even(&self) -> Option<String> {
        let counts: Vec<u64> = self.chart.brokers.iter().filter_map(|broker| broker.led).collect();
        if self.chart.circumstances.omits_idle_brokers || !is_even(&counts, self.share?) {
            return None;
        }
        let episode = self.find_current(self.history.list_even());
        // Leadership that was even throughout has no time worth telling.
        let episode = episode.filter(|episode| episode.is_start_seen || episode.is_end_seen);
        let (fewest, most) = (counts.iter().min()?, counts.iter().max()?);
        let mut range = format_grouped(*fewest);
        range.extend((most > fewest).then(|| format!(" to {}", format_grouped(*most))));
        Some(format!(
            "Leadership {}: each broker {} {}.",
            self.describe_state(1, "even", episode),
            self.conjugate_lead(1),
            self.describe_part(&range),
        ))
    }

    fn describe_broker(&self, broker: &LeadershipBroker) -> String {
        let stall = if broker.is_blocked {
            let episode = self.find_current(self.history.list_stalls(broker));
            Some(self.describe_state(1, "blocked", episode))
        } else {
            broker.is_slow.then(|| self.describe_state(1, "slower than its baseline", None))
        };
        let excess = self.find_current(self.history.list_excesses(broker));
        let duration = excess.filter(|_| self.is_over_share(broker)).map(|episode| {
            let verb = if episode.is_ongoing { "has led" } else { "led" };
            format!("{verb} more than its share {}", self.describe_period(episode))
        });
        let clauses: Vec<String> =
            self.describe_load(broker).into_iter().chain(stall.or(duration)).collect();
        format!("{} {}.", broker.name, clauses.join(", and "))
    }

    /// Such as `leads 6 of 8 partitions, 1.50 times an even share`. `None` without an even share.
    fn describe_load(&self, broker: &LeadershipBroker) -> Option<String> {
        let (led, share, reporting) = (broker.led?, self.share?, self.chart.count_reporting());
        let partitions = if self.chart.circumstances.is_total_known {
            self.describe_part(&format_grouped(led))
        } else {
            self.describe_partitions(&format_grouped(led))
        };
        let mut clause = format!("{} {partitions}", self.conjugate_lead(1));
        if self.is_past {
            clause += &format!(" at {}", self.format_time(self.chart.at));
        }
        if reporting.brokers > 1 {
            clause += &format!(", {}", self.describe_ratio(led as f64 / share));
        }
        Some(clause)
    }

    /// Such as `9 partitions` or `9 partitions of the topic orders`.
    fn describe_partitions(&self, count: &str) -> String {
        format!("{count} partitions{}", self.chart.qualify_partitions())
    }

    /// Such as `9 of 36 partitions` or `9 of the 12 partitions of the topic orders`.
    fn describe_part(&self, count: &str) -> String {
        let article = if self.chart.population.is_some() { "the " } else { "" };
        let total = format_grouped(self.chart.count_reporting().led);
        format!("{count} of {article}{}", self.describe_partitions(&total))
    }

    /// While a broker is missing, nothing may be called even.
    fn describe_ratio(&self, ratio: f64) -> String {
        let share = if self.missing.is_empty() { "an even share" } else { "its share" };
        format!("{ratio:.2} times {share}")
    }

    /// The brokers that are up and lead nothing, although there is a partition for each.
    fn describe_idle(&self) -> Option<String> {
        self.share.filter(|share| *share >= 1.0)?;
        let brokers = self.chart.brokers.iter();
        let idle: Vec<&LeadershipBroker> = brokers.filter(|one| one.led == Some(0)).collect();
        let (names, verb) = (name_brokers(&idle)?, self.conjugate_lead(idle.len()));
        Some(format!("{names} {verb} {}.", self.describe_partitions("no")))
    }

    /// The worst excess over a share, absence and stalls that do not include the chosen time.
    fn describe_other_times(&self) -> Vec<String> {
        let mut stalls = self.list_at_other_times(|broker| self.history.list_stalls(broker));
        let mut sentences = Vec::new();
        if let Some((excess, peak)) = self.find_worst_excess(&stalls) {
            let own_stall = stalls.iter().position(|stall| stall.coincides_with(&excess));
            let blocked = own_stall.map(|index| stalls.remove(index).episode).map(|episode| {
                format!(", and {}", self.describe_state(1, "blocked", Some(episode)))
            });
            sentences.push(format!(
                "{} led up to {}, {}, {}{}.",
                excess.broker.name,
                self.describe_partitions(&format_grouped(peak.led)),
                self.describe_ratio(peak.ratio),
                self.describe_period(excess.episode),
                blocked.unwrap_or_default(),
            ));
        }
        sentences.extend(self.describe_other_absence());
        stalls.truncate(MAX_OTHER_STALLS);
        stalls.sort_by_key(|stall| stall.episode.window.start);
        sentences.extend(stalls.iter().map(|BrokerEpisode { broker, episode }| {
            format!("{} {}.", broker.name, self.describe_state(1, "blocked", Some(*episode)))
        }));
        sentences
    }

    /// An excess during which the broker was blocked, or else the longest.
    fn find_worst_excess(&self, stalls: &[BrokerEpisode<'a>]) -> Option<(BrokerEpisode<'a>, Peak)> {
        let excesses = self.list_at_other_times(|broker| self.history.list_excesses(broker));
        let measured = excesses.into_iter().filter_map(|excess| {
            Some((excess, self.history.find_peak(excess.broker, excess.episode.window)?))
        });
        measured.max_by_key(|(excess, peak)| {
            let was_blocked = stalls.iter().any(|stall| stall.coincides_with(excess));
            // Brokers are scraped one after another, so seconds do not tell durations apart.
            (was_blocked, (excess.episode.window.secs() + 30) / 60, peak.led)
        })
    }

    /// The longest absence in which the others took over, with the brokers that shared it.
    fn describe_other_absence(&self) -> Option<String> {
        let absences = self.list_at_other_times(|broker| self.history.list_absences(broker));
        let (longest, rise) = absences.iter().find_map(|absence| {
            Some((absence.episode, self.history.find_takeover(absence.episode.window)?))
        })?;
        let period = self.describe_period(longest);
        let together = absences.iter().filter(|one| self.describe_period(one.episode) == period);
        let brokers: Vec<&LeadershipBroker> = together.map(|absence| absence.broker).collect();
        Some(format!(
            "{} {}, and the others went from {} to {}.",
            name_brokers(&brokers)?,
            self.describe_state(brokers.len(), "missing", Some(longest)),
            format_grouped(rise.before),
            self.describe_partitions(&format_grouped(rise.after)),
        ))
    }

    /// The episodes of all brokers that do not include the chosen time, longest first.
    fn list_at_other_times(
        &self,
        list: impl Fn(&LeadershipBroker) -> Vec<Episode>,
    ) -> Vec<BrokerEpisode<'a>> {
        let mut found = Vec::new();
        for broker in &self.chart.brokers {
            let others = list(broker).into_iter().filter(|one| !one.covers(self.chart.at));
            found.extend(others.map(|episode| BrokerEpisode { broker, episode }));
        }
        found.sort_by_key(|one| Reverse(one.episode.window.secs()));
        found
    }

    fn find_current(&self, episodes: Vec<Episode>) -> Option<Episode> {
        episodes.into_iter().find(|episode| episode.covers(self.chart.at))
    }

    /// Such as `is blocked`, `have been missing since 12:45` or `was even from 09:10 to 12:45`.
    fn describe_state(&self, subjects: usize, state: &str, episode: Option<Episode>) -> String {
        let [singular, plural] = match episode {
            Some(episode) if episode.is_ongoing => ["has been", "have been"],
            None if !self.is_past => ["is", "are"],
            _ => ["was", "were"],
        };
        let verb = if subjects == 1 { singular } else { plural };
        let period = episode.map(|episode| format!(" {}", self.describe_period(episode)));
        format!("{verb} {state}{}", period.unwrap_or_default())
    }

    fn describe_period(&self, episode: Episode) -> String {
        let [start, end] =
            [episode.window.start, episode.window.end].map(|time| self.format_time(time));
        match episode {
            Episode { is_ongoing: true, is_start_seen: true, .. } => format!("since {start}"),
            Episode { is_ongoing: true, .. } => format!("since {start} or earlier"),
            Episode { is_end_seen: false, .. } => format!("from {start} to {end} or later"),
            Episode { is_start_seen: false, .. } => format!("until {end}"),
            _ if start == end => format!("at {start}"),
            _ => format!("from {start} to {end}"),
        }
    }

    fn conjugate_lead(&self, subjects: usize) -> &'static str {
        match subjects {
            _ if self.is_past => "led",
            1 => "leads",
            _ => "lead",
        }
    }

    /// The minute, with its date unless that is the date of the chosen time.
    fn format_time(&self, time: Micros) -> String {
        if time.day() == self.chart.at.day() {
            time.clock().chars().take("00:00".len()).collect()
        } else {
            time.short()
        }
    }
}

#[derive(Clone, Copy)]
struct BrokerEpisode<'a> {
    broker: &'a LeadershipBroker,
    episode: Episode,
}

impl BrokerEpisode<'_> {
    fn coincides_with(&self, other: &Self) -> bool {
        let shared = intersect(self.episode, other.episode).window;
        self.broker.name == other.broker.name && shared.start < shared.end
    }
}

/// The time in which both episodes held.
fn intersect(one: Episode, other: Episode) -> Episode {
    let last_to_start = if other.window.start > one.window.start { other } else { one };
    let first_to_end = if other.window.end < one.window.end { other } else { one };
    Episode {
        window: Window { start: last_to_start.window.start, end: first_to_end.window.end },
        is_start_seen: last_to_start.is_start_seen,
        ..first_to_end
    }
}

fn name_brokers(brokers: &[&LeadershipBroker]) -> Option<String> {
    let names: Vec<&str> = brokers.iter().map(|broker| broker.name.as_str()).collect();
    Some(match names.split_last()? {
        (only, []) => (*only).to_owned(),
        (last, others) if others.len() < MAX_NAMED => format!("{} and {last}", others.join(", ")),
        (_, others) => {
            let named = others.get(..MAX_NAMED - 1)?;
            format!("{} and {} other brokers", named.join(", "), names.len() - named.len())
        }
    })
}

#[cfg(test)]
mod tests;
