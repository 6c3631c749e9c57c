//! What has happened to the brokers and their leaders by the end of a first look.

use super::{Loader, NAME, stalls_in};
use crate::answers::{Fault, Line, Look, cite, join_names};
use crate::clusters::find_other_clusters;
use evidence::display::format_count;
use evidence::time::Micros;
use kafka::{Broker, Distribution, Judgement, KnownBrokers, Signal, Stall};
use ledger::id::EvidenceId;

/// A shorter stall is a single scrape, which a pause of the JVM can cause.
const MIN_STALL_SECS: i64 = 30;

struct Sample {
    at: Micros,
    distribution: Distribution,
}

struct SampledLeadership<'a> {
    look: Look<'a>,
    evidence: EvidenceId,
    /// Oldest first.
    samples: &'a [Sample],
    last: &'a Distribution,
}

/// A broker that led partitions, and no longer does.
struct Loss<'a> {
    broker: &'a Broker,
    led: u64,
    at: Micros,
}

/// `None` without leader counts.
pub(crate) async fn list_lines(look: Look<'_>) -> Option<Vec<Line>> {
    let evidence = look.find_query(NAME, "")?;
    let reading = Loader::new(look.store).load_reading(evidence).await?;
    let times = reading.times();
    let distributions = reading.distributions(&times, &KnownBrokers::default());
    let to_sample = |(at, distribution)| Sample { at, distribution };
    let samples: Vec<Sample> = times.into_iter().zip(distributions).map(to_sample).collect();
    let last = &samples.last().filter(|last| last.at >= look.window.start)?.distribution;
    let history = SampledLeadership { look, evidence, samples: &samples, last };
    let lines = [
        history.describe_loss().or_else(|| history.describe_skew()),
        history.describe_stalls().await,
        history.describe_offline(),
    ];
    Some(lines.into_iter().flatten().collect())
}

impl SampledLeadership<'_> {
    fn describe_loss(&self) -> Option<Line> {
        let mut losses: Vec<_> =
            self.brokers().iter().filter_map(|one| self.find_loss(one)).collect();
        // A broker that is back but leads nothing must not be named as one that is gone.
        let is_gone = losses.iter().any(|loss| loss.broker.out.is_some());
        losses.retain(|loss| loss.broker.out.is_some() == is_gone);
        let began = losses.iter().map(|loss| loss.at).min()?;
        let subject = self.name(losses.iter().map(|loss| loss.broker));
        let led = losses.iter().map(|loss| loss.led).fold(0, u64::saturating_add);
        let pronoun = if losses.len() == 1 { "It" } else { "They" };
        let mut fact = format!("{pronoun} led {}", format_count(led, "partition"));
        if !is_gone {
            fact += " before, and none now despite being up";
        }
        let lacking = self.count_under_replicated();
        if lacking > 0 {
            let verb = if lacking == 1 { "is" } else { "are" };
            fact += &format!(". Cluster-wide, {lacking} {verb} under-replicated");
        }
        let fault = if is_gone || lacking > 0 { Fault::LostBroker } else { Fault::Skew };
        let event =
            if is_gone { "dropped out of the cluster" } else { "stopped leading partitions" };
        Some(Line { began: Some(began), ..self.write(fault, subject, event, fact) })
    }

    fn find_loss<'a>(&self, broker: &'a Broker) -> Option<Loss<'a>> {
        let is_degraded = self.count_under_replicated() > 0;
        // A failed scrape alone does not show that the broker has lost anything.
        if !broker.led.map_or(is_degraded, |led| led == 0) {
            return None;
        }
        let count_led = |sample: &Sample| {
            let mut brokers = sample.distribution.counts().brokers.iter();
            brokers.find(|other| other.id == broker.id)?.led.filter(|led| *led > 0)
        };
        let at = self.find_start(|sample| count_led(sample).is_none())?;
        let led = self.samples.iter().rev().find_map(count_led)?;
        (is_degraded || self.is_news(Some(at))).then_some(Loss { broker, led, at })
    }

    fn describe_skew(&self) -> Option<Line> {
        // After a fault, the busiest broker has only taken over.
        let totals = self.last.totals().filter(|_| !self.last.needs_repair())?;
        let (broker, led) = *totals.by_load().first()?;
        let may_be_skewed = |sample: &Sample| {
            sample.distribution.totals().is_none_or(|totals| {
                totals.by_load().first().is_some_and(|(_, led)| totals.is_skewed(*led))
            })
        };
        let began = self.find_start(may_be_skewed);
        let are_all_up = self.brokers().iter().all(|broker| broker.out.is_none());
        (are_all_up && totals.is_skewed(led) && self.is_news(began)).then(|| {
            let (total, even) = (totals.led(), totals.even_share());
            let fact = format!("Leads {led} of {total} partitions, where {even:.0} would be even");
            let subject = self.name([broker]);
            Line { began, ..self.write(Fault::Skew, subject, "leads more than its share", fact) }
        })
    }

    fn describe_offline(&self) -> Option<Line> {
        let count = self.last.counts().no_leader.filter(|count| *count > 0)?;
        let began = self.find_start(|sample| sample.distribution.counts().no_leader != Some(0))?;
        let subject = format_count(count, "partition");
        let fact = "A partition without a leader can be neither read nor written".to_owned();
        let line = self.write(Fault::OfflinePartitions, subject, "went offline", fact);
        Some(Line { began: Some(began), ..line })
    }

    async fn describe_stalls(&self) -> Option<Line> {
        let Look { store, window, .. } = self.look;
        let others = find_other_clusters(store.state(), self.evidence);
        let mut found = stalls_in(store, &others, window).await?;
        found.stalls.retain(|stall| {
            stall.judgement == Judgement::Blocked
                && stall.window.overlaps(window)
                && stall.window.secs() >= MIN_STALL_SECS
        });
        let known = KnownBrokers::default();
        let is_blocked =
            |broker: &&Broker| found.stalls.iter().any(|stall| stall.is_of(broker, &known));
        let subject = self.name(self.brokers().iter().filter(is_blocked));
        let Stall { window: first, begin_seen, .. } =
            found.stalls.first().filter(|_| !subject.is_empty())?;
        let fact = match found.signal {
            Signal::ProcessorIdle => "The network threads had almost no idle time",
            _ => "The fetches of followers were held up in the request handlers",
        };
        let line = self.write(Fault::BlockedBroker, subject, "became blocked", fact.to_owned());
        let sentences = vec![cite(fact.to_owned(), found.id, &line.page)];
        Some(Line { began: begin_seen.then_some(first.start), sentences, ..line })
    }

    /// Since when `holds` is true without a break. `None` if it always was, or is not at the end.
    fn find_start(&self, holds: impl Fn(&Sample) -> bool) -> Option<Micros> {
        let before = self.samples.iter().rposition(|sample| !holds(sample))?;
        Some(self.samples.get(before + 1)?.at)
    }

    /// Many clusters live with uneven leaders, so an old skew answers only an alert about that.
    fn is_news(&self, began: Option<Micros>) -> bool {
        self.look.alert.is_about_leaders || began >= Some(self.look.earliest_onset())
    }

    fn count_under_replicated(&self) -> u64 {
        self.last.replicas().under_replicated.unwrap_or(0)
    }

    fn brokers(&self) -> &[Broker] {
        &self.last.counts().brokers
    }

    fn name<'a>(&self, brokers: impl IntoIterator<Item = &'a Broker>) -> String {
        let labels = brokers.into_iter().map(|broker| broker.label(self.brokers()));
        join_names(&labels.collect::<Vec<_>>())
    }

    fn write(&self, fault: Fault, subject: String, event: &str, fact: String) -> Line {
        let page = format!("leadership?of={}", self.evidence);
        Line {
            fault,
            title: format!("{subject} {event}"),
            subject,
            objects: Vec::new(),
            signals: Vec::new(),
            sentences: vec![cite(fact, self.evidence, &page)],
            began: None,
            page,
        }
    }
}
