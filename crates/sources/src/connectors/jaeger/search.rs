//! Fetches the slices of a search, and reports what is missing from them.

use super::grid::{Grid, MAX_REQUESTS};
use super::reply::{OperationName, Page, Reply};
use super::session::{Answer, Session, Stop};
use super::{Plan, append_report, explain_failure};
use crate::connectors::Response;
use evidence::display::{format_count, shorten};
use evidence::responses::transport::{self, Failure};
use evidence::time::Window;
use evidence::traces::{
    RESOURCE_PREFIX, Search, SearchReport, Slice, is_probe_name, is_service_among,
};
use serde_json::json;
use std::cmp::Reverse;
use std::collections::{BTreeMap, HashSet, VecDeque};
use std::sync::Arc;

/// With more operations, each would get too few slices.
const MAX_SEARCHES: usize = MAX_REQUESTS / 3;
/// A comparison needs seven traces of an operation on each side at the very least.
const RARE_OPERATION_TRACES: usize = 12;
/// Limits the further requests, even if the names of operations contain IDs.
const MAX_RARE_OPERATIONS: usize = 8;
/// One failure may be chance. After this many, the server is left alone.
const MAX_FAILURES: usize = 3;
/// VictoriaTraces refuses a higher limit.
const MAX_LIMIT: usize = 1_000;
/// Room for a slice's line and the report.
const RESERVED_BYTES: usize = 16 * 1024;
const ONLY_ROOTS: &str = "This server's searches return only the root span of each trace, so own \
    time includes calls, and conditions on other spans fail. Fetch a trace by its ID for all its spans.";

/// `known` are the services that the server lists.
pub(super) async fn fetch(session: Session<'_>, plan: &Plan, mut known: Vec<String>) -> Response {
    // If the server has other names for all of them, the spans may still show which are meant.
    if known.iter().any(|service| is_service_among(service, &plan.services)) {
        known.retain(|service| is_service_among(service, &plan.services));
    }
    let mut result = Response::text("");
    result.status = Some(200);
    let warnings = &mut result.annotations.warnings;
    let services = match &plan.search.service {
        Some(service) if !known.contains(service) => {
            let names = shorten(&known.join(", "), 300);
            warnings.push(format!("Jaeger lists no service \"{service}\". It lists: {names}."));
            vec![service.clone()]
        }
        Some(service) => vec![service.clone()],
        None if known.len() > MAX_REQUESTS => {
            let why = format!("Jaeger has {} services; name one with service=", known.len());
            return Response::failed(Failure::Other(why));
        }
        None => known,
    };
    if services.is_empty() {
        warnings.push("Jaeger lists no services. Name one with service=.".to_owned());
    }
    let mut run =
        SearchRun { session, plan, searches: Arc::default(), collected: Collected::default() };
    let stopped = match run.fetch_all(&services).await {
        Ok(()) => None,
        Err(Stop::Early(cause)) => Some(cause),
        Err(Stop::Failed(response)) => return *response,
    };
    let report = run.write_report(stopped);
    result.body = run.collected.body;
    append_report(&mut result, &report);
    result
}

struct SearchRun<'a> {
    session: Session<'a>,
    plan: &'a Plan,
    /// Each names a service.
    searches: Arc<[Search]>,
    collected: Collected,
}

#[derive(Default)]
struct Collected {
    /// A [`Slice`] on a line before each reply.
    body: Vec<u8>,
    slices_planned: usize,
    slices_answered: usize,
    is_sample: bool,
    has_traces: bool,
    has_child_spans: bool,
    /// One for each request that failed, or that reported an error beside its traces.
    errors: Vec<String>,
    /// How many requests failed.
    failures: usize,
}

/// The traces found so far in one window.
struct Tally {
    window: Window,
    ids: HashSet<u128>,
    /// For each search, how many of the found traces match it, whichever search returned them.
    matches: Vec<usize>,
    /// How many of the found traces have each operation.
    operations: BTreeMap<OperationName, usize>,
}

impl Tally {
    fn new(window: Window, searches: usize) -> Self {
        Self {
            window,
            ids: HashSet::new(),
            matches: vec![0; searches],
            operations: BTreeMap::new(),
        }
    }

    fn lacks(&self, operation: &OperationName) -> bool {
        self.operations.get(operation).is_none_or(|count| *count < RARE_OPERATION_TRACES)
    }

    fn add(&mut self, reply: &Reply) {
        for trace in &reply.traces {
            if !trace.is_in_window || !self.ids.insert(trace.id) {
                continue;
            }
            for operation in &trace.operations {
                *self.operations.entry(operation.clone()).or_default() += 1;
            }
            for &search in &trace.searches {
                if let Some(count) = self.matches.get_mut(search) {
                    *count += 1;
                }
            }
        }
    }
}

impl SearchRun<'_> {
    async fn fetch_all(&mut self, services: &[String]) -> Result<(), Stop> {
        self.searches = self.list_searches(services).await?.into();
        self.fetch_slices().await?;
        if self.collected.has_traces || !self.collected.errors.is_empty() {
            return Ok(());
        }
        let resource_keys = self.find_resource_keys(services).await?;
        if resource_keys.is_empty() {
            return Ok(());
        }
        self.session.resource_keys = resource_keys;
        self.collected = Collected::default();
        self.fetch_slices().await
    }

    /// One search for each service. Unless conditions select the traces, each operation that a
    /// service answers gets one too, because a sample of the service would miss the rare ones.
    async fn list_searches(&mut self, services: &[String]) -> Result<Vec<Search>, Stop> {
        let mut conditions = self.plan.search.clone();
        conditions.service = None;
        let narrow = |service: &String| {
            let mut search = conditions.clone();
            search.service = Some(service.clone());
            search
        };
        let mut searches: Vec<Search> = services.iter().map(narrow).collect();
        for service in services {
            if conditions != Search::default() || searches.len() > MAX_SEARCHES {
                break;
            }
            let Some(operations) = self.session.list_operations(service).await? else { break };
            for operation in operations.into_iter().filter(|name| !is_probe_name(name)) {
                let mut search = narrow(service);
                search.operation = Some(operation);
                searches.push(search);
            }
        }
        if searches.len() > MAX_SEARCHES {
            searches.truncate(services.len());
        }
        Ok(searches)
    }

    async fn fetch_slices(&mut self) -> Result<(), Stop> {
        let searches = self.searches.clone();
        let grid = Grid::new(searches.len(), self.plan.traces);
        let mut tallies: Vec<Tally> =
            (self.plan.windows.iter()).map(|&window| Tally::new(window, searches.len())).collect();
        self.collected.slices_planned = grid.slices * searches.len() * tallies.len();
        let mut arrived = VecDeque::new();
        for step in 0..grid.slices * searches.len() {
            let pages = self.cut_pages(grid, step, &tallies);
            // The windows take turns, so that a search that stops has as much of each.
            for (side, page) in pages.iter().enumerate() {
                if arrived.is_empty() && tallies.len() > 1 && self.collected.errors.is_empty() {
                    let mut next = pages.get(side..).unwrap_or_default().to_vec();
                    next.extend(self.list_settled_pages(grid, step + 1, &tallies));
                    arrived.extend(self.session.search_together(&next, &searches).await);
                }
                let answer = match arrived.pop_front() {
                    Some(answer) => answer?,
                    None => self.session.search(page, &searches).await?,
                };
                let replies = self.complete_slice(page.clone(), answer).await?;
                for reply in &replies {
                    self.keep(reply)?;
                    if let Some(tally) = tallies.get_mut(side) {
                        tally.add(reply);
                    }
                }
                self.collected.slices_answered += usize::from(!replies.is_empty());
            }
        }
        let is_by_service = searches.iter().all(|search| {
            let mut conditions = search.clone();
            conditions.service = None;
            conditions == Search::default()
        });
        if is_by_service && tallies.len() > 1 && self.collected.is_sample {
            self.fetch_rare_operations(&tallies).await?;
        }
        Ok(())
    }

    /// One page for each window. The steps go through all searches, one slice after another.
    fn cut_pages(&self, grid: Grid, step: usize, tallies: &[Tally]) -> Vec<Page> {
        let (slice, index) = (step / self.searches.len(), step % self.searches.len());
        let cut = |tally: &Tally| {
            let window = grid.cut(tally.window, index, slice, self.has_share(grid, index, tally));
            Some(Page { search: self.searches.get(index)?.clone(), window, limit: grid.limit })
        };
        tallies.iter().filter_map(cut).collect()
    }

    /// Whether a sampling search has enough traces, so that its last slice may end early. Once
    /// true, it stays true.
    fn has_share(&self, grid: Grid, search: usize, tally: &Tally) -> bool {
        self.collected.is_sample
            && tally.matches.get(search).is_some_and(|count| *count >= grid.share())
    }

    /// The next pages from step `first` on, as long as no outstanding reply can change them.
    fn list_settled_pages(&self, grid: Grid, first: usize, tallies: &[Tally]) -> Vec<Page> {
        let count = self.searches.len();
        let is_settled = |step: &usize| {
            step / count + 1 < grid.slices
                || tallies.iter().all(|tally| self.has_share(grid, step % count, tally))
        };
        let steps = (first..grid.slices * count).take_while(is_settled);
        let pages = steps.flat_map(|step| self.cut_pages(grid, step, tallies));
        pages.take(self.session.source.config.policy.permits).collect()
    }

    /// Fetches more traces of the operations that the samples have too few of, the most frequent
    /// first. A comparison needs this if its operations could not be listed, or were too many to
    /// search one by one.
    async fn fetch_rare_operations(&mut self, tallies: &[Tally]) -> Result<(), Stop> {
        let mut totals: BTreeMap<&OperationName, usize> = BTreeMap::new();
        for (operation, count) in tallies.iter().flat_map(|tally| &tally.operations) {
            *totals.entry(operation).or_default() += count;
        }
        totals.retain(|operation, _| {
            // A search of one service also returns the spans of others.
            let Plan { search, services, .. } = self.plan;
            let is_asked_for =
                search.service.as_ref().is_none_or(|asked| *asked == operation.service)
                    && (services.is_empty() || is_service_among(&operation.service, services));
            is_asked_for && tallies.iter().any(|tally| tally.lacks(operation))
        });
        let mut rare: Vec<_> = totals.into_iter().collect();
        rare.sort_by_key(|(_, total)| Reverse(*total));
        for (operation, _) in rare.into_iter().take(MAX_RARE_OPERATIONS) {
            for tally in tallies {
                if !tally.lacks(operation) {
                    continue;
                }
                let search = Search {
                    service: Some(operation.service.clone()),
                    operation: Some(operation.name.clone()),
                    ..Search::default()
                };
                let page = Page { search, window: tally.window, limit: RARE_OPERATION_TRACES };
                if let Some(reply) = self.request(&page).await? {
                    self.keep(&reply)?;
                }
            }
        }
        Ok(())
    }

    /// One reply, unless the request fails or the server stores its traces in Cassandra.
    async fn complete_slice(&mut self, mut page: Page, first: Answer) -> Result<Vec<Reply>, Stop> {
        let Some(mut reply) = self.check(first)? else { return Ok(Vec::new()) };
        // A search by duration reads the slowest spans of whole hours, which can crowd out the slice.
        let mut slowest = None;
        let has_duration = reply.page.search.min_micros.or(reply.page.search.max_micros).is_some();
        let has_other_times = reply.traces.iter().any(|trace| !trace.is_in_window);
        if has_duration && has_other_times && reply.may_have_more() {
            (page.search.min_micros, page.search.max_micros) = (None, None);
            if let Some(by_time) = self.request(&page).await? {
                slowest = Some(std::mem::replace(&mut reply, by_time));
            }
        }
        // The limit may have applied to spans. Only a higher one shows whether these are all.
        let is_uncertain = reply.may_have_more() && !reply.has_reached_limit();
        if is_uncertain && !self.collected.is_sample && page.limit < MAX_LIMIT {
            page.limit = reply.count_matching_spans().min(MAX_LIMIT);
            reply = self.request(&page).await?.unwrap_or(reply);
        }
        if !reply.may_have_more() {
            return Ok(vec![reply]);
        }
        Ok(slowest.into_iter().chain([reply]).collect())
    }

    async fn request(&mut self, page: &Page) -> Result<Option<Reply>, Stop> {
        let answer = self.session.search(page, &self.searches).await?;
        self.check(answer)
    }

    /// `None` if the request failed and the search goes on.
    fn check(&mut self, answer: Answer) -> Result<Option<Reply>, Stop> {
        let is_first = self.collected.body.is_empty();
        let error = match answer {
            Ok(mut reply) => match reply.error.take() {
                Some(error) if reply.traces.is_empty() => error,
                error => {
                    self.collected.errors.extend(error);
                    return Ok(Some(reply));
                }
            },
            Err(response) if is_first => return Err(Stop::Failed(response)),
            Err(response) => self.describe_failure(&response),
        };
        self.collected.errors.push(error);
        self.collected.failures += 1;
        if is_first {
            return Err(Stop::Early("its first request failed".to_owned()));
        }
        if self.collected.failures >= MAX_FAILURES {
            return Err(Stop::Early(format!("{MAX_FAILURES} requests failed")));
        }
        Ok(None)
    }

    fn describe_failure(&self, response: &Response) -> String {
        let description = match &response.failure {
            Some(failure) => {
                let reading = transport::reading(&self.session.source.config.name, failure);
                reading.reason.map(|reason| reason.what)
            }
            None => explain_failure(response.as_parts()).reason.map(|reason| reason.detail),
        };
        shorten(description.unwrap_or_default().trim_end_matches([':', ' ']), 300)
    }

    fn keep(&mut self, reply: &Reply) -> Result<(), Stop> {
        let (collected, body) = (&mut self.collected, reply.body.trim_ascii());
        let max_bytes = self.session.source.config.policy.max_body_bytes();
        if (collected.body.len() + body.len() + RESERVED_BYTES) as u64 > max_bytes {
            let mebibytes = max_bytes.div_ceil(1024 * 1024);
            return Err(Stop::Early(format!("it reached its size limit of {mebibytes} MiB")));
        }
        let is_full = reply.may_have_more();
        let slice = Slice { window: reply.page.window, is_full, is_skipped: false };
        collected.body.extend(format!("{}\n", json!({ "slice": slice })).bytes());
        collected.body.extend(body);
        collected.body.push(b'\n');
        collected.is_sample |= is_full;
        collected.has_traces |= !reply.traces.is_empty();
        collected.has_child_spans |= reply.traces.iter().any(|trace| trace.spans > 1);
        Ok(())
    }

    /// The attributes of the search that the server finds under [`RESOURCE_PREFIX`]. No response
    /// tells that a server is VictoriaTraces, or that an attribute belongs to a resource.
    async fn find_resource_keys(&mut self, services: &[String]) -> Result<Vec<String>, Stop> {
        let (plan, mut keys) = (self.plan, Vec::new());
        for (key, value) in &plan.search.attributes {
            if !key.starts_with(RESOURCE_PREFIX)
                && self.has_resource_attribute(services, key, value).await?
            {
                keys.push(key.clone());
            }
        }
        Ok(keys)
    }

    async fn has_resource_attribute(
        &mut self,
        services: &[String],
        key: &str,
        value: &str,
    ) -> Result<bool, Stop> {
        let plan = self.plan;
        for service in services {
            for &window in &plan.windows {
                let mut search = Search { service: Some(service.clone()), ..Search::default() };
                search.attributes.push((format!("{RESOURCE_PREFIX}{key}"), value.to_owned()));
                match self
                    .session
                    .search(&Page { search, window, limit: 1 }, &self.searches)
                    .await?
                {
                    Ok(reply) if reply.count_matching_spans() > 0 => return Ok(true),
                    Ok(_) => {}
                    // Another server may refuse such a name.
                    Err(response) if matches!(response.status, Some(400 | 500)) => {
                        return Ok(false);
                    }
                    Err(response) => return Err(Stop::Failed(response)),
                }
            }
        }
        Ok(false)
    }

    fn write_report(&self, stopped: Option<String>) -> SearchReport {
        let Collected { slices_answered, slices_planned, errors, .. } = &self.collected;
        let mut report = SearchReport::default();
        report.windows.clone_from(&self.plan.windows);
        report.stopped = stopped.map(|cause| match slices_answered {
            0 => cause,
            _ => format!("{cause}, after {slices_answered} of {slices_planned} requests"),
        });
        if let Some(first) = errors.first() {
            let requests = format_count(errors.len(), "request");
            let label = if errors.len() == 1 { "" } else { ". The first" };
            report.gaps.push(format!("Traces may be missing from {requests}{label}: {first}."));
        }
        if self.session.rejects_raw && self.collected.has_traces && !self.collected.has_child_spans
        {
            report.gaps.push(ONLY_ROOTS.to_owned());
        }
        report
    }
}
