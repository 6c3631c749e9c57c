//! Runs a scan of metrics: lists them, reads the samples, and asks the source for the figures of what
//! it shows. The search for the day's changes has the dearest queries, so it comes last.

use super::fetch::client::{Client, Range, Transport, explain};
use super::fetch::report::Report;
use super::fetch::request::ScanRequest;
use super::fetch::samples::{Grid, SCRAPES_PER_RATE, Samples};
use super::fetch::series::Series;
use super::find::departures::HealthSearch;
use super::find::events::{Changes, find_changes};
use super::find::search::Search;
use super::interpret::catalog::{CustomEntries, Meaning};
use super::interpret::directory::Directory;
use super::interpret::interpretation::{Inputs, interpret};
use super::interpret::listing::{BulkQuery, Listing, SizedMetric, split};
use super::interpret::screen::Screen;
use super::interpret::spacing::find_scrape_interval;
use super::interpret::track::{Track, build_tracks};
use super::measure::describer::Describer;
use super::measure::figures::{Answers, fetch_answers};
use super::measure::select::{MAX_SERVICES, Selection};
use super::word::findings::Findings;
use evidence::display::{format_count, format_grouped, format_size};
use evidence::telemetry::Roles;
use evidence::time::{Micros, Window};
use service_types::changes::Event;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

/// A source with at most this many samples is read whole.
const MAX_WHOLE_POINTS: i64 = 260_000;
/// In a larger source, the budget of samples for the symptom and traffic metrics that are read
/// whole.
const MAX_SYMPTOM_POINTS: i64 = 140_000;
/// In a larger source, the budget of samples for the other metrics that are read whole.
const MAX_SMALL_POINTS: i64 = 80_000;
/// In a larger source, the budget of samples for the per-service totals of large request counters.
const MAX_TOTAL_POINTS: i64 = 40_000;
const MAX_TOTALLED_METRICS: usize = 16;
const POINTS_PER_REQUEST: i64 = 70_000;
const MAX_SERIES: usize = 500_000;
const MAX_NAMED_METRICS: usize = 5;
/// Publishing interim results scores every series again, so it happens no faster than a person can
/// read them.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(1);

/// The parts of a source's policy that shape the requests.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    pub max_window_hours: Option<u32>,
    pub max_points: u32,
}

impl Limits {
    pub(super) fn max_secs(self) -> i64 {
        i64::from(self.max_window_hours.unwrap_or(u32::MAX)) * 3_600
    }
}

/// Scans a source, blocking until it is done. Returns the report, and the body to store. `roles` and
/// `custom` come from the source's configuration.
pub fn scan(
    request: &ScanRequest,
    roles: Roles,
    custom: &CustomEntries,
    limits: Limits,
    transport: &mut dyn Transport,
) -> (Report, Vec<u8>) {
    write_report(request, roles, custom, transport, |client, listing| {
        compare(client, listing, request, limits)
    })
}

/// Lists the source's metrics for `read`. Returns its report, and the body to store.
pub(super) fn write_report(
    request: &ScanRequest,
    roles: Roles,
    custom: &CustomEntries,
    transport: &mut dyn Transport,
    read: impl FnOnce(&mut Client<'_>, &Listing) -> Report,
) -> (Report, Vec<u8>) {
    let mut client = Client::new(transport);
    let mut report = match Listing::load(&mut client, request.windows, roles, custom) {
        Ok(mut listing) => {
            listing.find_respelled(&mut client, &request.matchers, request.windows);
            read(&mut client, &listing)
        }
        Err(reason) => Report { stopped: Some(reason), ..Report::default() },
    };
    if report.is_empty() {
        report.stopped = report.stopped.or(client.last_failure);
    }
    let mut body = serde_json::to_vec(&report).unwrap_or_default();
    body.push(b'\n');
    body.append(&mut client.log);
    (report, body)
}

fn compare(
    client: &mut Client<'_>,
    listing: &Listing,
    request: &ScanRequest,
    limits: Limits,
) -> Report {
    let ScanRequest { windows, matchers } = request;
    let max_points = i64::from(limits.max_points);
    let max_secs = limits.max_secs();
    let sample = |window: Window| {
        let step = (window.secs() / (max_points - 2).clamp(1, 3)).max(1);
        Range { start: window.start.secs(), end: window.end.secs(), step }
    };
    let ranges = [windows.incident, windows.baseline].map(sample);
    let metrics = listing.measure(client, matchers, ranges);
    let typical = metrics.iter().find(|(name, _)| *name == "up").or(metrics.last());
    let scrape_secs = typical.map_or(60, |(name, _)| {
        find_scrape_interval(client, name, &listing.fit_filter(name, matchers), ranges[0])
    });
    let search = Search::new(listing, request, scrape_secs, max_secs, max_points);
    let grid = Grid::new(*windows, scrape_secs, max_secs, max_points);
    let report = Report { total: metrics.len(), step_secs: grid.recent.step, ..Report::default() };
    let mut scan = Scan {
        listing,
        matchers,
        grid,
        samples: Samples::default(),
        screened: BTreeSet::new(),
        series: 0,
        scored: 0,
        published: Instant::now(),
        report,
    };
    client.transport.publish(&scan.report);
    let (small, mut large) = split_by_size(&metrics, listing, grid);
    scan.read_whole(client, small, &mut large);
    scan.read_totals(client, &large);
    scan.screen(client, &large);
    scan.finish(client, &metrics, &search)
}

/// Stores the changes in the report, using `report.instances` to write their titles.
fn set_events(report: &mut Report, changes: &Changes) {
    report.events = changes.to_events(&report.instances);
    report.changes = report.events.iter().filter_map(Event::to_change).collect();
}

fn set_findings(report: &mut Report, findings: Findings) {
    report.signals = findings.signals;
    report.leads = findings.leads;
    report.weaker = findings.weaker;
}

/// The metrics to read whole, and those to screen at the source, smallest first.
fn split_by_size<'a>(
    metrics: &[SizedMetric<'a>],
    listing: &Listing,
    grid: Grid,
) -> (Vec<SizedMetric<'a>>, Vec<SizedMetric<'a>>) {
    if count_within(metrics, grid.count_series(MAX_WHOLE_POINTS)) == metrics.len() {
        return (metrics.to_vec(), Vec::new());
    }
    let (symptoms, mut others): (Vec<_>, Vec<_>) = (metrics.iter().copied())
        .partition(|(name, _)| listing.describe(name).can_mean(Meaning::is_symptom_or_traffic));
    // Screening finds no share of a limit, no peers and no stop, so what needs them comes first.
    let limits = listing.list_limits();
    others.sort_by_cached_key(|(name, _)| {
        !limits.contains(name) && !listing.describe(name).can_mean(Meaning::needs_all_series)
    });
    let mut small = Vec::new();
    let mut large = Vec::new();
    for (mut list, points) in [(symptoms, MAX_SYMPTOM_POINTS), (others, MAX_SMALL_POINTS)] {
        let mut count = count_within(&list, grid.count_series(points));
        // A sum is useless without its count, which precedes it.
        let is_sum = |count: usize| list.get(count).is_some_and(|(name, _)| name.ends_with("_sum"));
        count += usize::from(is_sum(count));
        large.append(&mut list.split_off(count));
        small.append(&mut list);
    }
    large.sort_by_key(|(_, size)| *size);
    (small, large)
}

/// How many of the first metrics have at most `max_series` in all.
fn count_within(metrics: &[SizedMetric<'_>], max_series: usize) -> usize {
    let totals = metrics.iter().scan(0_usize, |total, (_, size)| {
        *total = total.saturating_add(*size);
        Some(*total)
    });
    totals.take_while(|total| *total <= max_series).count()
}

struct Scan<'a> {
    listing: &'a Listing,
    matchers: &'a str,
    grid: Grid,
    samples: Samples,
    /// The metrics that were screened at the source.
    screened: BTreeSet<String>,
    /// The series of the checked metrics.
    series: usize,
    /// How many series the leads so far come from.
    scored: usize,
    published: Instant,
    report: Report,
}

impl Scan<'_> {
    /// Moves to `large` what would use up the budget for screening it, as series with long labels can.
    fn read_whole<'m>(
        &mut self,
        client: &mut Client<'_>,
        mut metrics: Vec<SizedMetric<'m>>,
        large: &mut Vec<SizedMetric<'m>>,
    ) {
        let bytes_before = client.bytes;
        let Grid { baseline, recent, .. } = self.grid;
        // A sum and its count then arrive together.
        metrics.sort_unstable();
        for mut batch in split(metrics.into_iter(), self.grid.count_series(POINTS_PER_REQUEST)) {
            let series: usize = batch.iter().map(|(_, size)| size).sum();
            let bytes_per_series = (client.bytes - bytes_before) / self.series.max(1);
            if !large.is_empty() && !client.can_read(series * bytes_per_series) {
                large.append(&mut batch);
                large.sort_by_key(|(_, size)| *size);
                continue;
            }
            if self.report.checked > 0 {
                self.publish(client, 0);
            }
            let mut names: Vec<&str> = batch.iter().map(|(name, _)| *name).collect();
            let subject = format_count(names.len(), "metric");
            let sample = |selector: &str| self.grid.sample(selector);
            let query = BulkQuery { subject: &subject, matchers: self.matchers, wrap: &sample };
            self.listing.announce_all(client, &query, &names, [baseline, recent]);
            let mut old = self.listing.query_all(client, &query, &names, baseline);
            names.retain(|name| !old.missed.contains(name));
            let mut new = self.listing.query_all(client, &query, &names, recent);
            names.retain(|name| !new.missed.contains(name));
            // A metric that lacks either window would seem to have begun or ended.
            let is_read = |series: &Series| {
                let stem = series.name.rsplit_once('_').filter(|_| series.is_native);
                names.contains(&stem.map_or(series.name.as_str(), |(stem, _)| stem))
            };
            old.series.retain(is_read);
            new.series.retain(is_read);
            self.samples.add(old.series, new.series);
            batch.retain(|(name, _)| names.contains(name));
            self.count(&batch);
        }
    }

    /// Lets the source add up the requests of each service, where they are too many series to read.
    fn read_totals(&mut self, client: &mut Client<'_>, metrics: &[SizedMetric<'_>]) {
        let screen = Screen { listing: self.listing, grid: self.grid, matchers: self.matchers };
        let is_counted = |name: &&str| {
            screen.listing.describe(name).can_mean(Meaning::is_traffic)
                && (screen.listing.is_counter(name) || screen.listing.is_native_histogram(name))
        };
        let mut room = self.grid.count_series(MAX_TOTAL_POINTS);
        // The largest metrics are those that most services share. A count precedes its sum, which says
        // nothing without it.
        let mut largest = metrics.to_vec();
        largest.sort_by_key(|(name, size)| (Reverse(*size), *name));
        let names = largest.iter().map(|(name, _)| *name).filter(is_counted);
        for (position, name) in names.enumerate() {
            let count = name.strip_suffix("_sum").map(|stem| format!("{stem}_count"));
            let has_count = count.map(|count| self.samples.list(&count).next().is_some());
            if !has_count.unwrap_or(position < MAX_TOTALLED_METRICS) {
                continue;
            }
            if !client.can_read(0) {
                return client.skip(format!(
                    "Skipped the totals of each service in {name} and smaller metrics."
                ));
            }
            match screen.read_totals(client, name, room, &mut self.samples) {
                Some(series) => room = room.saturating_sub(series),
                None if has_count.is_some() => client.skip(format!(
                    "Skipped the mean latency of each service in {name}. A label filter may bring it within the limits."
                )),
                None => {}
            }
        }
    }

    fn screen(&mut self, client: &mut Client<'_>, metrics: &[SizedMetric<'_>]) {
        if metrics.is_empty() {
            return;
        }
        let screen = Screen { listing: self.listing, grid: self.grid, matchers: self.matchers };
        let mut rest = metrics.get(..count_within(metrics, MAX_SERIES)).unwrap_or_default();
        let mut candidates = Vec::new();
        let mut done = Vec::new();
        while !rest.is_empty() && client.can_screen() {
            self.publish(client, done.len());
            let (count, found) = screen.run(client, rest);
            let (batch, later) = rest.split_at(count.min(rest.len()));
            if let Some(found) = found {
                candidates.extend(found);
                done.extend_from_slice(batch);
            }
            rest = later;
        }
        self.samples.0.extend(screen.fetch(client, candidates).0);
        // Screening alone yields no leads.
        if client.stopped.is_none() {
            self.count(&done);
        }
        self.screened.extend(done.iter().map(|(name, _)| (*name).to_owned()));
        let left: Vec<&str> = (metrics.iter().rev().map(|(name, _)| *name))
            .filter(|name| !self.screened.contains(*name))
            .collect();
        if !left.is_empty() && client.stopped.is_none() {
            let largest =
                left.iter().take(MAX_NAMED_METRICS).copied().collect::<Vec<_>>().join(", ");
            let count = format_count(left.len(), "large metric");
            client.skip(format!("Skipped {count}, such as {largest}. A label filter may bring them within the limits."));
        }
    }

    fn count(&mut self, metrics: &[SizedMetric<'_>]) {
        self.report.checked += metrics.len();
        self.series += metrics.iter().map(|(_, size)| size).sum::<usize>();
    }

    /// The first leads are published at once. `screened` metrics count as checked too.
    fn publish(&mut self, client: &mut Client<'_>, screened: usize) {
        if !self.report.leads.is_empty() && self.published.elapsed() < PROGRESS_INTERVAL {
            return;
        }
        if self.scored < self.samples.0.len() {
            self.scored = self.samples.0.len();
            self.update_leads();
        }
        let checked = self.report.checked + screened;
        client.transport.publish(&Report { checked, ..self.report.clone() });
        self.published = Instant::now();
    }

    /// A source that began to record at the end of the baseline has no level to compare with, so every
    /// signal would pass for unchanged. The span of one rate has enough samples for a level.
    fn has_baseline(&self) -> bool {
        let Range { start, step, .. } = self.grid.baseline;
        self.samples.0.values().any(|raw| match raw.baseline.as_slice() {
            [(first, _), .., (last, _)] => {
                *first <= start + step || last - first >= (SCRAPES_PER_RATE - 1) * step
            }
            _ => false,
        })
    }

    /// For the results so far, whose figures are estimates.
    fn update_leads(&mut self) {
        let Self { listing, grid, matchers, .. } = *self;
        let (tracks, _) = self.build_tracks();
        let answers = &Answers::new();
        let describer = Describer { listing, grid, matchers, tracks: &tracks, answers };
        let findings = Selection::new(&tracks, grid).describe(&describer);
        set_findings(&mut self.report, findings);
    }

    fn build_tracks(&self) -> (Vec<Track<'_>>, Directory) {
        if self.has_baseline() {
            build_tracks(&self.samples, self.listing, self.grid)
        } else {
            (Vec::new(), Directory::default())
        }
    }

    fn finish(
        self,
        client: &mut Client<'_>,
        metrics: &[SizedMetric<'_>],
        search: &Search<'_>,
    ) -> Report {
        let Self { listing, grid, matchers, .. } = self;
        let (tracks, mut directory) = self.build_tracks();
        let selection = Selection::new(&tracks, grid);
        let answers = &Answers::new();
        let describer = Describer { listing, grid, matchers, tracks: &tracks, answers };
        let estimates = selection.describe(&describer);
        let queries = estimates.list_queries();
        let fetched = fetch_answers(client, &queries, grid);
        client.record_unused();
        let mut report = self.report.clone();
        set_findings(
            &mut report,
            selection.describe(&Describer { answers: &fetched.answers, ..describer }),
        );

        client.transport.publish(&report);
        let was_running = client.stopped.is_none();
        if self.has_baseline() {
            let health = HealthSearch { listing, matchers, grid, samples: &self.samples };
            report.departures = health.run(client, metrics);
        }
        let changes = &find_changes(client, search);
        client.record_unused();
        if was_running && client.has_given_up() {
            // The measurements are complete, and nothing more is sent.
            client.stopped = None;
            client
                .skip("The search for changes ended early, because its queries failed.".to_owned());
        }
        for version in &changes.versions {
            if let Some(instance) = directory.find_instance(&version.instance) {
                instance.version.clone_from(&version.version);
                instance.deployed = version.deployed;
            }
        }
        report.instances = directory.list_instances(&report.signals);
        set_events(&mut report, changes);

        report.coverage =
            self.write_coverage(client, selection.services, queries.len() - fetched.asked);
        let left_over = selection.scored.iter().filter(|scored| scored.is_left_over).count();
        if left_over > 0 {
            let count = format_count(left_over, "level");
            report.coverage = format!(
                "{} Not counted as leads: {count} left over from earlier, and flat since before the window.",
                report.coverage
            );
        }
        if selection.crowded > 0 {
            let count = format_count(selection.crowded, "service");
            client.leave_out(format!(
                "Left out some calls and topics of {count} with too many to show, first those that did not move."
            ));
        }
        report.gap = match report.total - report.checked {
            0 => client.first_gap.clone(),
            unread => Some(format!(
                "It skipped {} of {}.",
                format_grouped(unread as u64),
                format_count(report.total, "metric")
            )),
        };
        report.skipped.clone_from(&client.skipped);
        report.stopped.clone_from(&client.stopped);
        let names: Vec<&str> = metrics.iter().map(|(name, _)| *name).collect();
        let inputs = Inputs {
            listing,
            names: &names,
            samples: &self.samples,
            tracks: &tracks,
            report: &report,
        };
        report.interpretation = Some(interpret(&inputs));
        report
    }

    /// Also tells the client why nothing could be compared, if that is so.
    fn write_coverage(&self, client: &mut Client<'_>, services: usize, estimated: usize) -> String {
        let Report { checked, total, .. } = self.report;
        let mut recent = self.samples.0.values().filter_map(|raw| raw.recent.last());
        let has_window = self.has_baseline() && recent.any(|(at, _)| *at >= self.grid.start);
        let mut coverage = format!(
            "{} with {} series checked, {} skipped, in {} and {}.",
            format_count(checked, "metric"),
            format_grouped(self.series as u64),
            total - checked,
            format_count(client.requests, "request"),
            format_size(client.bytes as u64),
        );
        let Range { start, end, .. } = self.grid.baseline;
        let first = self.samples.0.values().filter_map(|raw| Some(raw.baseline.first()?.0)).min();
        if let Some(first) = first.filter(|first| *first > start + (end - start) / 4) {
            let time = self.grid.to_window().format_time(Micros::from_secs(first));
            coverage.push_str(&format!(" The baseline has no samples before {time} UTC."));
        }
        if !self.matchers.is_empty() && total > 0 {
            let hidden = self.listing.list_measurements().len().saturating_sub(total);
            if hidden > 0 {
                let count = format_count(hidden, "other metric");
                coverage.push_str(&format!(" The label filter left out {count}."));
            }
        }
        if estimated > 0 {
            let count = format_count(estimated, "signal");
            coverage.push_str(&format!(" The figures of {count} are estimates from samples."));
        }
        if services > MAX_SERVICES {
            coverage.push_str(&format!(
                " Of {services} services, the {MAX_SERVICES} that moved most are shown."
            ));
        }
        if total == 0 && client.stopped.is_none() && client.last_failure.is_none() {
            let filter = if self.matchers.is_empty() { "" } else { " that match the label filter" };
            client.skip(format!(
                "Not enough data: the source has no series{filter} in these windows."
            ));
        } else if !has_window && !self.samples.0.is_empty() {
            let what = match first {
                _ if self.has_baseline() => "the incident window has no samples",
                Some(_) => "the baseline has too few samples",
                None => "the baseline has no samples",
            };
            client.stopped.get_or_insert(explain("no_data", what, "Choose another."));
            coverage = "No metrics were compared.".to_owned();
        } else if !self.screened.is_empty() {
            let count = format_count(self.screened.len(), "large metric");
            coverage.push_str(&format!(
                " The source scored {count}, and only their most changed series were read."
            ));
        }
        coverage
    }
}
