//! The queue map: where requests spend their time, made of evidence on record. Looking asks no source.

use super::Engine;
use super::charts::{Held, read};
use super::clusters::{of_others, only_series};
use super::effects::within;
use super::leadership::{Stalled, dumps_near, stalls_in};
use super::picks::{named, query_of, series_of, unreadable, words_of};
use super::results::reading_of;
use super::runs::source_of;
use super::taking::{promql_run, refused};
use crate::bodies::Bodies;
use crate::ids;
use app::api::error::ApiError;
use app::api::records::{Choice, MapTaken, NOTHING, QueueMapAsk, QueueMapPage, RunStarted, TakeMapForm};
use evidence::kafka::{ClientLatency, QueueMap, REQUESTS, RequestMetrics, Stall, queue_map, request_metrics_query, stalls_sentence};
use evidence::promql;
use evidence::query::Ask;
use evidence::reading::{Cell, ColumnRole, Data, Point, Series, Table};
use evidence::time::{Micros, Window, default_step};
use ledger::actor::Actor;
use ledger::event::{Material, Milestone};
use ledger::id::{AnyId, CommandId, EvidenceId, LedgerId, StreamKey};
use ledger::may::{Act, may};
use ledger::rules::turns;
use ledger::state::{Evidence, Progress, State, What};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

const PAGE: &str = "queue map";
/// Readings of a window at most: a middle and a spread need no more, and each is of every timer of every broker.
const READINGS: u32 = 16;
/// Choices of a client's latency, newest first.
const CLIENTS: usize = 40;

/// Makes the page; what was not chosen is chosen here, and said.
pub(super) async fn page(bodies: &dyn Bodies, ledger: &LedgerId, state: &State, mut ask: QueueMapAsk) -> Result<QueueMapPage, ApiError> {
    let shelf = Shelf { bodies, ledger, state };
    let readings = shelf.readings();
    let choice = |record: &Arc<Evidence>| Choice { id: record.id, words: words_of(record) };
    let mut page = QueueMapPage {
        ask: QueueMapAsk::default(),
        readings: readings.iter().filter_map(|(_, id)| state.evidence.get(id)).map(choice).collect(),
        clients: state.evidence.values().rev().filter(|record| is_client(record)).take(CLIENTS).map(choice).collect(),
        brokers: Vec::new(),
        about: String::new(),
        assumed: None,
        map: None,
        filed: Vec::new(),
        dumps: Vec::new(),
        cites: Vec::new(),
        stream: None,
        people: None,
        chips: ledger::view::chip::Chips::default(),
    };
    let waiting: Vec<&str> = [&ask.of, &ask.healthy].into_iter().filter(|id| shelf.waits(id)).map(String::as_str).collect();
    if !waiting.is_empty() {
        page.about = format!("Waiting for {}. The map will appear here.", waiting.join(" and "));
        return Ok(page);
    }
    let Some(Pair { incident, healthy, assumed }) = shelf.pair(&ask, &readings).await? else { return Ok(page) };
    let client = shelf.client(&ask, incident.window, healthy.as_ref().map(|healthy| healthy.window)).await?;
    let wanted = Some(ask.broker.trim()).filter(|broker| !broker.is_empty());
    let map = queue_map(wanted, &incident.metrics, healthy.as_ref().map(|healthy| &healthy.metrics), client.as_ref());
    let map = map.ok_or_else(|| unreadable("the broker", PAGE, &format!("{} has no timer of \"{}\"", incident.id, ask.broker)))?;
    let before = healthy.as_ref().map(|healthy| healthy.metrics.brokers()).unwrap_or_default();
    page.brokers = incident.metrics.brokers().union(&before).map(|broker| (*broker).to_owned()).collect();
    page.about = about(&incident, healthy.as_ref());
    page.filed = filed(state, &map);
    page.dumps = dumps_near(bodies, ledger, state, incident.window.start, Some(&map.broker)).await;
    page.cites = [Some(incident.id), healthy.as_ref().map(|healthy| healthy.id)].into_iter().flatten().collect();
    if let Some((id, said)) = shelf.elsewhen(incident.id, incident.window).await {
        page.about.push_str(&said);
        page.cites.push(id);
    }
    page.stream = state.evidence.get(&incident.id).map(|record| record.stream.clone());
    page.people = people(state);
    ask.of = incident.id.to_string();
    match healthy {
        // It stays to be chosen: showing another broker is no word on the window.
        Some(healthy) if assumed => page.assumed = Some(healthy.id),
        Some(healthy) => ask.healthy = healthy.id.to_string(),
        None => {}
    }
    let named_clients = [&ask.client, &ask.client_healthy].into_iter().filter_map(|id| id.parse::<EvidenceId>().ok());
    page.cites.extend(named_clients.collect::<BTreeSet<_>>());
    let evidence = page.cites.iter().chain(&page.dumps).map(|id| AnyId::from(*id));
    let ids: BTreeSet<AnyId> = evidence.chain(page.filed.iter().map(|(_, id)| AnyId::from(*id))).collect();
    page.chips = ids.into_iter().filter_map(|id| Some((id, ledger::view::chip::chip(state, id)?))).collect();
    (page.ask, page.map) = (ask, Some(map));
    Ok(page)
}

fn about(incident: &Read, healthy: Option<&Read>) -> String {
    let of = |read: &Read| format!("{} ({} series)", read.window.text(), read.series);
    let compared = healthy.map_or_else(|| "no healthy window".to_owned(), |healthy| format!("healthy {}", of(healthy)));
    format!("Incident {}; {compared}. Times in ms. Idle: 0 is none, 1 is all.", of(incident))
}

/// The map's questions that were asked already, word for word.
fn filed(state: &State, map: &QueueMap) -> Vec<(String, ledger::id::QuestionId)> {
    let asks = map.separating.iter().flat_map(|separating| &separating.checks).map(|check| &check.ask);
    let asked = |ask: &String| state.questions.values().find(|question| question.text == *ask).map(|question| (ask.clone(), question.id));
    asks.filter_map(asked).collect()
}

/// A stream without a source, for what somebody has to look up by hand: the one that filed a file last, as thread dumps are, else the first.
fn people(state: &State) -> Option<StreamKey> {
    let without = || state.streams.iter().filter(|stream| stream.source.is_none()).map(|stream| &stream.key);
    let is_file = |record: &&Arc<Evidence>| matches!(&record.what, What::Material { material: Material::File { .. }, .. });
    let mut filed = state.evidence.values().rev().filter(is_file).map(|record| &record.stream);
    filed.find(|key| without().any(|other| other == *key)).or_else(|| without().next()).cloned()
}

fn is_reading(record: &Evidence) -> Option<Window> {
    let (query, series) = query_of(record)?;
    let ranges = matches!(query.ask, Ask::PromqlRange { .. });
    let text = query.ask.text().to_ascii_lowercase();
    // A source without timers is asked for idle threads and queues, by the same selector.
    let asks = text.contains("requestmetrics_") || text.contains("kafka_") && text.contains("request=~");
    (ranges && series > 2 && asks).then_some(query.window)
}

/// Whether an answer has readings over time that can be a client's, from a metric or from an application's log.
fn is_client(record: &Evidence) -> bool {
    let What::Run(run) = &record.what else { return false };
    match &run.query.ask {
        Ask::PromqlRange { .. } => query_of(record).is_some() && is_reading(record).is_none(),
        Ask::QueryDsl { text, .. } => text.contains("date_histogram") && matches!(run.progress, Progress::Answered(_)),
        Ask::PromqlInstant { .. } | Ask::QueryString { .. } | Ask::Esql { .. } => false,
    }
}

/// The series of an answer, or the columns of its table over time.
fn over_time(record: &Evidence, bytes: &[u8]) -> Option<Held> {
    let (query, reading) = reading_of(record, bytes)?;
    let series = match reading.data {
        Data::Series { series } => series,
        Data::Table(table) => columns(&table),
        _ => return None,
    };
    (!series.is_empty()).then_some(Held { window: query.window, series, unit: reading.headline.unit, step_secs: None })
}

/// What a table measures over time, a series for each column and each other key: so a date histogram is read.
fn columns(table: &Table) -> Vec<Series> {
    let mut found: BTreeMap<Vec<(String, String)>, Vec<Point>> = BTreeMap::new();
    for row in &table.rows {
        let cells = || table.columns.iter().zip(row);
        let keys = || cells().filter(|(column, _)| column.role == ColumnRole::Key);
        let Some(at) = keys().find_map(|(_, cell)| if let Cell::Time(at) = cell { Some(*at) } else { None }) else { continue };
        for (column, cell) in cells() {
            let (ColumnRole::Value, Cell::Number(value)) = (column.role, cell) else { continue };
            let others = keys().filter_map(|(key, cell)| match cell {
                Cell::Text(text) => Some((key.name.clone(), text.clone())),
                Cell::Number(number) => Some((key.name.clone(), number.text().to_owned())),
                Cell::Time(_) | Cell::None => None,
            });
            let labels = std::iter::once(("__name__".to_owned(), column.name.clone())).chain(others).collect();
            found.entry(labels).or_default().push(Point { at, value: value.clone() });
        }
    }
    found.into_iter().map(|(labels, points)| Series::new(labels, points, 0)).collect()
}

/// The evidence of an incident.
struct Shelf<'a> {
    bodies: &'a dyn Bodies,
    ledger: &'a LedgerId,
    state: &'a State,
}

/// The windows that are compared.
struct Pair {
    incident: Read,
    healthy: Option<Read>,
    /// Nobody chose the healthy one, and nothing on record says that it was healthy.
    assumed: bool,
}

/// Request metrics of one piece of evidence.
struct Read {
    id: EvidenceId,
    window: Window,
    series: usize,
    metrics: RequestMetrics,
}

impl Shelf<'_> {
    /// Evidence that asks for timers over a window: pinned first, then the latest window.
    fn readings(&self) -> Vec<(Window, EvidenceId)> {
        let stands = |record: &&Arc<Evidence>| !self.state.fallen.contains_key(&record.id.into());
        let of = |record: &Arc<Evidence>| Some((is_reading(record)?, record.id));
        let mut found: Vec<_> = self.state.evidence.values().filter(stands).filter_map(of).collect();
        found.sort_by_key(|(window, id)| (self.state.pinned.contains(&(*id).into()), window.end, *id));
        found.reverse();
        found
    }

    /// Whether a choice is evidence whose answer is still to come.
    fn waits(&self, id: &str) -> bool {
        let record = id.parse().ok().and_then(|id: EvidenceId| self.state.evidence.get(&id));
        record.is_some_and(|record| matches!(&record.what, What::Run(run) if run.progress == Progress::Pending))
    }

    /// Whether a window lies outside the incident by what is on record: before its onset, or after it was resolved.
    fn is_outside(&self, window: Window) -> bool {
        let at = |wanted: Milestone| turns(self.state).into_iter().find(|turn| turn.milestone == wanted)?.at;
        at(Milestone::Onset).is_some_and(|onset| window.end <= onset) || at(Milestone::Resolved).is_some_and(|end| end <= window.start)
    }

    /// The windows that the address names. What it leaves out is chosen by when the incident was, as far as that is on record.
    async fn pair(&self, ask: &QueueMapAsk, readings: &[(Window, EvidenceId)]) -> Result<Option<Pair>, ApiError> {
        let is_outside = |(window, _): &&(Window, EvidenceId)| self.is_outside(*window);
        let mut incident = self.chosen(&ask.of, "the incident's window").await?;
        if incident.is_none() {
            let (outside, inside): (Vec<_>, Vec<_>) = readings.iter().partition(is_outside);
            incident = self.first(inside.into_iter().chain(outside)).await;
        }
        let Some(incident) = incident else { return Ok(None) };
        let against_nothing = ask.healthy == NOTHING;
        let chosen = if against_nothing { None } else { self.chosen(&ask.healthy, "the healthy window").await? };
        if against_nothing || chosen.is_some() {
            return Ok(Some(Pair { incident, healthy: chosen, assumed: false }));
        }
        let others = of_others(self.state, incident.id);
        let ours = readings.iter().filter(|(_, id)| !others.contains(id));
        let apart = ours.filter(|(window, _)| window.end <= incident.window.start || incident.window.end <= window.start);
        let (outside, mut inside): (Vec<_>, Vec<_>) = apart.partition(is_outside);
        if self.is_outside(incident.window) {
            inside.clear();
        }
        let healthy = self.first(outside.into_iter().chain(inside)).await;
        let assumed = healthy.as_ref().is_some_and(|healthy| !self.is_outside(healthy.window));
        Ok(Some(match healthy {
            // Nothing on record tells the two apart. The slower one is the incident's: a stall is no measure of what came after it.
            Some(slower) if assumed && ask.of.is_empty() && is_slower(&slower, &incident) && !is_slower(&incident, &slower) => {
                Pair { incident: slower, healthy: Some(incident), assumed }
            }
            healthy => Pair { incident, healthy, assumed },
        }))
    }

    /// What a field of the address names; none if it is empty.
    async fn chosen(&self, field: &str, what: &str) -> Result<Option<Read>, ApiError> {
        let Some(id) = named(field, PAGE)? else { return Ok(None) };
        let why = || unreadable(what, PAGE, &format!("{id} has no request timers over a window"));
        self.metrics(id).await.map(Some).ok_or_else(why)
    }

    /// Who stalled at other times, as far as that is on record: a map shows one window.
    async fn elsewhen(&self, of: EvidenceId, incident: Window) -> Option<(EvidenceId, String)> {
        let always = Window { start: Micros(0), end: Micros(i64::MAX) };
        let Stalled { id, stalls, .. } = stalls_in(self.bodies, self.ledger, self.state, &of_others(self.state, of), always).await?;
        let others: Vec<Stall> = stalls.into_iter().filter(|stall| !stall.window.overlaps(incident)).collect();
        (!others.is_empty()).then(|| (id, format!(" At other times: {}", stalls_sentence(&others))))
    }

    async fn metrics(&self, id: EvidenceId) -> Option<Read> {
        let made = read(self.bodies, self.ledger, self.state, id, |record, bytes| {
            let (query, series) = series_of(record, bytes)?;
            Some((query.window, series.len(), RequestMetrics::read(&series)?.asked_for(promql::listed(query.ask.text(), "request"))))
        });
        let (window, series, metrics) = made.await.ok()?;
        Some(Read { id, window, series, metrics })
    }

    async fn first<'b>(&self, readings: impl Iterator<Item = &'b (Window, EvidenceId)>) -> Option<Read> {
        for (_, id) in readings {
            if let Some(read) = self.metrics(*id).await {
                return Some(read);
            }
        }
        None
    }

    async fn client(&self, ask: &QueueMapAsk, incident: Window, healthy: Option<Window>) -> Result<Option<ClientLatency>, ApiError> {
        let Some(of) = named(&ask.client, PAGE)? else { return Ok(None) };
        // One answer may span both windows.
        let before = match named(&ask.client_healthy, PAGE)?.filter(|before| *before != of) {
            Some(before) => Some(self.latency(before).await?),
            None => None,
        };
        let latency = self.latency(of).await?;
        let before = &before.as_ref().unwrap_or(&latency).series;
        let healthy = healthy.map_or_else(Vec::new, |window| within(before, window));
        Ok(Some(ClientLatency::new(&healthy, &within(&latency.series, incident), &latency.unit)))
    }

    async fn latency(&self, id: EvidenceId) -> Result<Held, ApiError> {
        let latency = read(self.bodies, self.ledger, self.state, id, over_time).await;
        latency.map_err(|_| unreadable("the client latency", PAGE, &format!("{id} has no series over time")))
    }
}

/// Whether a stage moved on some broker, with the other window as the healthy one.
fn is_slower(one: &Read, other: &Read) -> bool {
    queue_map(None, &one.metrics, Some(&other.metrics), None).is_some_and(|map| map.first.is_some())
}

impl Engine {
    /// Puts the queries for both windows in the line of a stream's source. Only the stream's owner may.
    pub async fn take_queue_map(
        &self,
        actor: &Actor,
        (ledger, state): (&LedgerId, &State),
        command_id: &CommandId,
        form: TakeMapForm,
    ) -> Result<MapTaken, ApiError> {
        may(state, actor, Act::GetHelp(&form.stream))?;
        let source = source_of(state, &form.stream)?;
        let series = only_series(&form.only)?;
        let window = app::plan::plan("", &form.from, &form.to, "", self.clock.now(), 0)
            .map_err(|error| refused(error.to_string(), "Correct the time."))?
            .window;
        let scope = crate::sources::LookupScope { ledger, stream: &form.stream, source: &source, matchers: series, window };
        let names = self.metric_names(scope).await?;
        let chosen: Vec<&str> = form.requests.iter().map(String::as_str).collect();
        let requests = if chosen.is_empty() { REQUESTS.to_vec() } else { chosen };
        let text = request_metrics_query(&names, &requests, series).ok_or_else(|| {
            refused(
                format!("{source} has no request timers of brokers (kafka_network_requestmetrics_localtimems), nor idle times or queues"),
                "Export the request metrics of the brokers, by the rules on the page, or write the query by hand in the stream.",
            )
        })?;
        if let Some(metric) = promql::listed(&text, "__name__").first() {
            self.check_one_cluster(scope, std::slice::from_ref(metric)).await?;
        }
        let run = |from: &str, to: &str| promql_run(form.stream.clone(), text.clone(), from.to_owned(), to.to_owned(), String::new());
        let mut windows = vec![("incident", run(&form.from, &form.to))];
        let ends = [&form.healthy_from, &form.healthy_to].map(|end| end.trim().is_empty());
        if ends == [true, false] || ends == [false, true] {
            let why = "the healthy window has one end only".to_owned();
            return Err(refused(why, "Give both, or neither: an open end would be now, in the middle of the incident."));
        }
        if ends == [false, false] {
            windows.push(("healthy", run(&form.healthy_from, &form.healthy_to)));
        }
        // Both are read before either is sent: half a comparison helps nobody.
        for (_, run) in &mut windows {
            let window = self.query_of(run, &source)?.window;
            run.step = format!("{}s", default_step(window, READINGS));
        }
        let mut taken = MapTaken::default();
        for (name, run) in windows {
            taken.said.push(match self.run(actor, (ledger, state), &ids::following(command_id, name), run).await? {
                RunStarted::InLine { evidence, query } => {
                    let asked = if name == "healthy" { &mut taken.healthy } else { &mut taken.of };
                    *asked = Some(evidence);
                    format!("The {name} window is in line as {evidence}: {}.", query.window.text())
                }
                RunStarted::NotSent { reason, .. } => format!("The {name} window was not asked: {}. {}", reason.what, reason.todo),
            });
        }
        Ok(taken)
    }
}

#[cfg(test)]
mod tests;
