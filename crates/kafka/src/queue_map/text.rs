//! Renders a conclusion as text. The text reports measurements and never suggests a cause.

use super::assessment::{Assessment, Conclusion, find_worst};
use super::coverage::{BrokerSamples, MIN_SAMPLES, SampleShortfall};
use super::late_rise::LateRise;
use super::load::never_rises;
use super::stages::{SlowStage, has_slower_total};
use super::{Agreement, ClientLatency, QuotaDelay, RequestRow, SharedRise, Stage, StageChange};
use evidence::display::format_latency;

/// Request rates that differ by more than this factor are pointed out.
const SIMILAR_LOAD: f64 = 2.0;
pub(super) const NO_CHANGE: &str = "No stage is clearly slower than in the healthy window.";
const MAY_BE_LEFT_OVER: &str =
    "The slow percentile never rose during this window, so it may be left over from earlier load.";

pub(super) struct Summary {
    pub(super) headline: String,
    pub(super) details: String,
}

impl Summary {
    fn new(headline: impl Into<String>, details: impl Into<String>) -> Self {
        Self { headline: headline.into(), details: details.into() }
    }
}

pub(super) fn name_stage(stage: Stage) -> &'static str {
    match stage {
        Stage::RequestQueue => "request queue time",
        Stage::Local => "handler time",
        Stage::Remote => "purgatory time",
        Stage::ResponseQueue => "response queue time",
        Stage::Send => "send time",
    }
}

/// `p99`, `p99.9`.
pub(super) fn format_percentile(permille: u16) -> String {
    format!("p{}", f64::from(permille) / 10.0)
}

impl BrokerSamples {
    /// The incident window's sample count: `6 of about 19`.
    pub fn format_count(&self) -> String {
        let expected = self.expected.filter(|expected| *expected > self.incident);
        expected.map_or_else(
            || self.incident.to_string(),
            |expected| format!("{} of about {expected}", self.incident),
        )
    }
}

/// Summarizes the shown broker. `None` if there is nothing to report about any broker.
pub(super) fn summarize(
    shown: &Assessment<'_>,
    conclusion: &Conclusion,
    brokers: &[Assessment<'_>],
) -> Option<Summary> {
    let name = shown.comparison.broker;
    let other = find_worst(
        brokers.iter().filter(|other| other.comparison.broker != name && other.is_affected()),
    );
    let late_rise = || Some(LateRise::find(brokers)?.summarize(Some(name)));
    Some(match conclusion {
        Conclusion::NoBaseline => Summary::new(
            "There is no healthy window to compare with.",
            "Read one with a similar workload, such as the same hour last week.",
        ),
        Conclusion::NotEnoughData { shortfall, nearest } => {
            let next = match (nearest, shortfall) {
                (Some(window), _) => format!("Nearest window with enough samples: {}.", window.text()),
                (None, SampleShortfall::TooFewHealthySamples) => "Choose a longer or different healthy window.".to_owned(),
                (None, _) => "No better window was found nearby. Choose another window, or select a broker to see its result.".to_owned(),
            };
            Summary::new(
                "Not enough data.",
                format!("{} {next}", describe_shortfall(&shown.count_samples(), *shortfall)),
            )
        }
        Conclusion::NoTimers => Summary::new(
            "The reading has no request timers, so no stage can be named.",
            list_measurements(shown),
        ),
        Conclusion::Restarted { at } => Summary::new(
            format!("Restarted at about {} UTC.", at.day_time()),
            "A broker that is starting up is not compared with its healthy window.",
        ),
        Conclusion::LeftOver(slow) => late_rise().unwrap_or_else(|| summarize_left_over(slow)),
        Conclusion::Throttled(delay) => summarize_quota(name, delay, brokers),
        Conclusion::SharedRise(rise) => LateRise::find(brokers)
            .map_or_else(|| summarize_shared(rise, other), |late| late.summarize(None)),
        Conclusion::Confirmed(slow) => {
            Summary::new(describe_bottleneck(slow.stage, &shown.rows), list_measurements(shown))
        }
        Conclusion::Unconfirmed(slow) => summarize_unconfirmed(shown, slow.stage),
        Conclusion::SlowFollower(follower) => follower.summarize(shown),
        Conclusion::NoSlowStage => {
            return summarize_uncompared(&shown.rows)
                .or_else(|| other.map(summarize_other))
                .or_else(late_rise);
        }
    })
}

/// Speaks only of the one percentile that was found not to rise.
fn summarize_left_over(slow: &SlowStage) -> Summary {
    let (stage, percentile) = (name_stage(slow.stage), format_percentile(slow.permille));
    Summary::new(
        format!(
            "The {percentile} of {} {stage} is still high, but did not rise in this window.",
            slow.request
        ),
        format!(
            "{} Kafka's percentiles stay high for minutes after load ends. Read an earlier window.",
            describe_stage(slow)
        ),
    )
}

/// Adds the worst `other` broker if it has a confirmed fault, which the shown one must not hide.
fn summarize_shared(rise: &SharedRise, other: Option<&Assessment<'_>>) -> Summary {
    let mut summary = rise.summarize();
    let has_fault = |other: &&Assessment<'_>| {
        matches!(other.conclusion, Conclusion::Confirmed(_) | Conclusion::Throttled(_))
    };
    if let Some(fault) = other.filter(has_fault).and_then(describe_caveat) {
        summary.details = format!("{} {fault}", summary.details);
    }
    summary
}

fn summarize_quota(shown: &str, delay: &QuotaDelay, brokers: &[Assessment<'_>]) -> Summary {
    let request = &delay.request;
    let delays =
        brokers.iter().filter_map(|broker| broker.comparison.find_quota_delay(&broker.rows));
    let peaks: Vec<_> =
        delays.filter(|other| other.request == *request).map(|other| other.peak_ms).collect();
    let place = match peaks.len() {
        ..=1 => shown.to_owned(),
        count => format!("{count} of {} brokers", brokers.len()),
    };
    let longest = peaks.into_iter().fold(delay.peak_ms, f64::max);
    let [longest, before, peak] = [longest, delay.healthy_ms, delay.peak_ms].map(format_latency);
    Summary::new(
        format!("A quota delays {request} requests by up to {longest} on {place}."),
        format!(
            "On {shown}, the {} of that delay reached {peak}, from {before}. It is not part of the total time.",
            format_percentile(delay.permille)
        ),
    )
}

pub(super) fn describe_shortfall(samples: &BrokerSamples, shortfall: SampleShortfall) -> String {
    let (broker, count) = (&samples.broker, samples.format_count());
    match shortfall {
        SampleShortfall::NoSamples => format!(
            "{broker} has no samples in the incident window: it was down, or its scrapes failed."
        ),
        SampleShortfall::TooFewSamples => {
            format!(
                "Samples of {broker} in the incident window: {count}; at least {MIN_SAMPLES} are needed."
            )
        }
        SampleShortfall::TooFewHealthySamples => {
            format!(
                "Samples of {broker} in the healthy window: {}; at least {MIN_SAMPLES} are needed.",
                samples.healthy
            )
        }
        SampleShortfall::ShortSpan => {
            format!("The samples of {broker} ({count}) span less than half of the incident window.")
        }
        SampleShortfall::StoppedReporting => {
            format!(
                "{broker} has no samples in the last {} s of the incident window.",
                samples.age_secs.unwrap_or_default()
            )
        }
        SampleShortfall::BriefEpisode(period) => format!(
            "{broker} was busy or slow in too few of its samples, during {}.",
            period.text()
        ),
    }
}

fn describe_bottleneck(stage: Stage, rows: &[RequestRow]) -> &'static str {
    let has_slow_handlers =
        rows.iter().filter_map(|row| row.cell(Stage::Local)).any(|cell| cell.verdict.moved());
    match stage {
        Stage::RequestQueue if has_slow_handlers => {
            "Requests get stuck before the handlers, and the handlers are slow too."
        }
        Stage::RequestQueue => "Requests wait for a free handler.",
        Stage::Local => "The handlers themselves take longer.",
        Stage::Remote => "Requests wait in the purgatory.",
        Stage::ResponseQueue => "Responses wait for a network thread.",
        Stage::Send => "Sending responses is slow.",
    }
}

pub(super) fn describe_stage(slow: &SlowStage) -> String {
    let (before, after) = (format_latency(slow.healthy_ms), format_latency(slow.incident_ms));
    format!(
        "{} {} {}: {before} \u{2192} {after}.",
        slow.request,
        name_stage(slow.stage),
        format_percentile(slow.permille)
    )
}

/// The first slow stage of each request type, starting with the deciding one, handler time where it rose too, every state that got worse, and the sample counts.
fn list_measurements(shown: &Assessment<'_>) -> String {
    let mut stages = shown.comparison.list_slow_stages(&shown.rows);
    stages.sort_by_key(|stage| Some(stage) != shown.conclusion.slow_stage());
    let slow_handlers = shown
        .rows
        .iter()
        .find(|row| row.cell(Stage::Local).is_some_and(|cell| cell.verdict == StageChange::Agrees));
    stages
        .extend(slow_handlers.and_then(|row| shown.comparison.measure(&row.request, Stage::Local)));
    let worse = shown.states.list().into_iter().filter(|(_, state)| state.moved());
    let states = worse.filter_map(|(name, state)| {
        state.figures.first().map(|(value, label)| format!("{name} ({label}): {value}."))
    });
    let samples = shown.count_samples();
    let samples = format!(
        "Samples: {} in the incident window, {} in the healthy window.",
        samples.format_count(),
        samples.healthy
    );
    stages.iter().map(describe_stage).chain(states).chain([samples]).collect::<Vec<_>>().join(" ")
}

fn summarize_unconfirmed(shown: &Assessment<'_>, stage: Stage) -> Summary {
    let against =
        shown.neighbours.iter().filter(|signal| signal.verdict == Agreement::DoesNotAgree);
    let against = against.map(|signal| signal.signal.as_str()).collect::<Vec<_>>().join("; ");
    let (stage, measurements) = (name_stage(stage), list_measurements(shown));
    if against.is_empty() {
        return Summary::new(
            format!("Unconfirmed: {stage} rose, but no second metric supports it."),
            measurements,
        );
    }
    Summary::new(
        format!("Metrics disagree about the rise in {stage}."),
        format!("Contradicted by: {against}. {measurements}"),
    )
}

fn summarize_other(other: &Assessment<'_>) -> Summary {
    let broker = other.comparison.broker;
    let symptom = if other.delay_ms > 0.0 {
        format!("requests take longer on {broker}")
    } else {
        format!("{broker} completed no Produce requests")
    };
    Summary::new(
        format!("No stage is slower here, but {symptom}."),
        format!("Select {broker} to see its stages."),
    )
}

/// Covers the cases in which "no stage is slower" would mislead, because timers did not run or could not be compared.
fn summarize_uncompared(rows: &[RequestRow]) -> Option<Summary> {
    // A healthy broker may have no consumers, so their fetches are not expected.
    let is_continuous =
        |row: &RequestRow| ["Produce", "FetchFollower", "Fetch"].contains(&row.request.as_str());
    let any_compared = rows
        .iter()
        .flat_map(|row| &row.cells)
        .any(|cell| cell.is_compared() || cell.verdict == StageChange::ByDesign);
    let is_stopped = |row: &&RequestRow| {
        (is_continuous(row) || !any_compared)
            && row.cells.iter().any(|cell| cell.verdict == StageChange::Stale)
    };
    let stopped = rows
        .iter()
        .filter(is_stopped)
        .map(|row| row.request.as_str())
        .collect::<Vec<_>>()
        .join(" or ");
    if !stopped.is_empty() {
        let headline = format!("In one of the windows no {stopped} request was answered.");
        return Some(Summary::new(
            headline,
            "Kafka updates its timers only when a request completes.",
        ));
    }
    (!any_compared).then(|| {
        Summary::new(
            "Nothing could be compared.",
            "No timer of this broker is in both windows. Read both windows again.",
        )
    })
}

/// With no slow stage, compares what clients measured with the broker's total time.
pub(super) fn summarize_unchanged(
    shown: &Assessment<'_>,
    client: Option<&ClientLatency>,
) -> Summary {
    let totals = shown.rows.iter().filter(|row| row.total.is_compared());
    let totals: Vec<String> = totals
        .filter_map(|row| Some(format!("{} {}", row.request, row.total.figures.first()?)))
        .collect();
    let totals =
        if totals.is_empty() { "not in both windows".to_owned() } else { totals.join(", ") };
    let measurements = format!("TotalTimeMs: {totals}. {}", list_measurements(shown));
    let own = if shown.delay_ms > 0.0 {
        "Requests take longer in total, but no single stage explains it."
    } else if shown.states.list().iter().any(|(_, state)| state.moved()) {
        "Threads are busier or queues are longer, but no stage is clearly slower."
    } else {
        NO_CHANGE
    };
    let Some(client) = client else { return Summary::new(own, measurements) };
    let headline = match (client.moved(), has_slower_total(&shown.rows)) {
        (Some(true), Some(false)) if client.few_moved() => {
            "A few clients wait longer, outside the broker's timers."
        }
        (Some(true), Some(false)) => "Clients wait longer, outside the broker's timers.",
        _ => own,
    };
    Summary::new(headline, format!("Client latency: {}. {measurements}", client.figures()))
}

/// Caveats about the other brokers, then about the shown one.
pub(super) fn list_remarks(shown: &Assessment<'_>, brokers: &[Assessment<'_>]) -> Vec<String> {
    let comparison = shown.comparison;
    let mut remarks: Vec<String> = brokers
        .iter()
        .filter(|other| other.comparison.broker != comparison.broker)
        .filter_map(describe_caveat)
        .collect();
    if let Conclusion::SharedRise(rise) = &shown.conclusion {
        remarks.push(format!("The stages shown are those of {}.", comparison.broker));
        let mut traces = brokers.iter().filter_map(|one| one.comparison.trace_of(&rise.slow));
        if traces.all(never_rises) {
            remarks.push(MAY_BE_LEFT_OVER.to_owned());
        }
    }
    if let Some(at) = comparison.healthy.counter_reset {
        remarks.push(format!(
            "{} restarted in the healthy window, at about {} UTC.",
            comparison.broker,
            at.day_time()
        ));
    }
    if shown
        .conclusion
        .slow_stage()
        .and_then(|slow| comparison.trace_of(slow))
        .is_some_and(never_rises)
        && !shown.states.handlers.moved()
    {
        remarks.push(MAY_BE_LEFT_OVER.to_owned());
    }
    for row in &shown.rows {
        if let (Some(healthy), Some(incident)) =
            (comparison.healthy.rate(&row.request), comparison.incident.rate(&row.request))
            && healthy.min(incident) > 0.0
            && healthy.max(incident) > SIMILAR_LOAD * healthy.min(incident)
        {
            remarks.push(format!(
                "The load differs: {} went from {healthy:.0} to {incident:.0} requests a second.",
                row.request
            ));
        }
        let is_headline = matches!(&shown.conclusion, Conclusion::Throttled(delay) if delay.request == row.request);
        if row.throttle.verdict.moved() && !is_headline {
            remarks.push(format!(
                "A quota delays {}: {}.",
                row.request,
                row.throttle.figures.join(", ")
            ));
        }
    }
    if shown.rows.iter().flat_map(|row| &row.cells).any(|cell| cell.verdict == StageChange::Small) {
        remarks.push("Very short stages are ignored.".to_owned());
    }
    remarks
}

fn describe_caveat(other: &Assessment<'_>) -> Option<String> {
    let broker = other.comparison.broker;
    match &other.conclusion {
        Conclusion::NotEnoughData { shortfall, .. } => {
            Some(describe_shortfall(&other.count_samples(), *shortfall))
        }
        Conclusion::Restarted { at } => {
            Some(format!("{broker} restarted at about {} UTC and is not ranked.", at.day_time()))
        }
        Conclusion::LeftOver(_) => {
            Some(format!("The high percentiles of {broker} are left over from earlier load."))
        }
        Conclusion::Confirmed(slow) => {
            Some(format!("{broker} has a slow stage. {}", describe_stage(slow)))
        }
        Conclusion::Throttled(QuotaDelay { request, peak_ms, .. }) => Some(format!(
            "{broker} throttles {request} requests by up to {}.",
            format_latency(*peak_ms)
        )),
        _ => None,
    }
}
