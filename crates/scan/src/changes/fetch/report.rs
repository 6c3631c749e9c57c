//! The outcome of a scan of metrics, which is the first line of its stored body.

use super::departure::Departure;
use super::request::ScanRequest;
use evidence::display::format_count;
use evidence::query::Query;
use evidence::reading::{Cell, Headline, Reading, Reason, Remark};
use evidence::time::Micros;
use evidence::values::number::Number;
use serde::{Deserialize, Serialize};
use service_types::changes::{Change, Event, Instance, Interpretation, MetricShift, Signal};

const COLUMNS: [&str; 6] = ["lead", "where", "before", "after", "began", "query"];

/// It is stored, so its JSON must stay readable.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Report {
    /// The number of metrics that were checked.
    pub checked: usize,
    pub total: usize,
    pub coverage: String,
    pub skipped: Vec<String>,
    /// Why the scan ended early.
    pub stopped: Option<Reason>,
    /// The `events` that a [`Change`] can express. A stored scan may have only these.
    pub changes: Vec<Change>,
    /// Each lead, with the other label sets of its metric that moved.
    pub leads: Vec<(MetricShift, Vec<MetricShift>)>,
    pub weaker: Vec<MetricShift>,
    /// A stored scan may lack both `events` and `signals`.
    pub events: Vec<Event>,
    pub signals: Vec<Signal>,
    /// A stored scan may lack these.
    pub instances: Vec<Instance>,
    /// The seconds between the times at which the queries of figures were evaluated. Zero if a stored
    /// scan does not say.
    pub step_secs: i64,
    /// How the source was read. Results so far lack it, and a stored scan may.
    pub interpretation: Option<Interpretation>,
    /// The sentence with which the overview says that something could not be read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(in crate::changes) gap: Option<String>,
    /// Whether the scan was asked for changes only, and so compared no metrics.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(in crate::changes) has_only_changes: bool,
    /// The abnormal health signals, which are the last rows of the table.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(in crate::changes) departures: Vec<Departure>,
}

impl Report {
    pub(in crate::changes) fn from_body(body: &[u8]) -> Option<Self> {
        serde_json::from_slice(body.split(|byte| *byte == b'\n').next()?).ok()
    }

    /// Whether there is nothing to show.
    pub fn is_empty(&self) -> bool {
        self.checked == 0 && self.changes.is_empty() && self.events.is_empty()
    }

    /// Its deploys and other changes, each with its row.
    pub fn list_events(&self) -> Vec<Event> {
        let (events, _) = self.number_rows();
        events
    }

    /// Each lead, followed by the similar ones.
    pub(in crate::changes) fn list_leads(&self) -> impl Iterator<Item = &MetricShift> {
        self.leads.iter().flat_map(|(lead, similar)| std::iter::once(lead).chain(similar))
    }

    /// Returns the events and signals with their row numbers set. The report's table lists the
    /// leads, then the events, and then the signals.
    pub(in crate::changes) fn number_rows(&self) -> (Vec<Event>, Vec<Signal>) {
        let (mut events, mut signals) = (self.events.clone(), self.signals.clone());
        if events.is_empty() {
            events.extend(self.changes.iter().cloned().map(Event::from));
        }
        let leads = self.list_leads().count();
        let rows = events.iter_mut().map(|event| &mut event.row);
        let rows = rows.chain(signals.iter_mut().map(|signal| &mut signal.row));
        for (number, row) in (leads + 1..).zip(rows) {
            *row = Some(number);
        }
        (events, signals)
    }

    /// The report as a query result: a table whose rows are cited by position.
    pub fn to_reading(&self) -> Reading {
        if let Some(Reason { code, what, detail, todo: hint }) =
            self.stopped.clone().filter(|_| self.is_empty())
        {
            return Reading::failed(&code, what, detail, hint);
        }
        let text = |text: &str| Cell::Text(text.to_owned());
        let number = |value: Option<f64>| {
            value
                .and_then(|value| Number::parse(&value.to_string()))
                .map_or(Cell::None, Cell::Number)
        };
        let build_row =
            |[title, place, query]: [&str; 3], [before, after]: [Cell; 2], at: Option<Micros>| {
                let began = at.map_or(Cell::None, Cell::Time);
                vec![text(title), text(place), before, after, began, text(query)]
            };
        let to_row = |shift: &MetricShift| {
            build_row(
                [&shift.title, &shift.scope, &shift.query],
                [shift.before, shift.after].map(number),
                shift.began,
            )
        };
        let (events, signals) = self.number_rows();
        let mut rows: Vec<Vec<Cell>> = self.list_leads().map(to_row).collect();
        rows.extend(events.iter().map(|event| {
            build_row(
                [&event.title, &event.detail, &event.query],
                [text(&event.before), text(&event.after)],
                Some(event.at),
            )
        }));
        rows.extend(signals.iter().map(|signal| to_row(&signal.shift)));
        rows.extend(self.departures.iter().map(|departure| to_row(&departure.shift)));
        let headline = match self.checked {
            _ if self.has_only_changes => format_count(events.len(), "change"),
            0 => "no metrics to compare".to_owned(),
            count => format!(
                "{} among {}",
                format_count(self.leads.len(), "lead"),
                format_count(count, "metric")
            ),
        };
        let mut reading = Reading::of_facts(&COLUMNS, rows, Headline::new(headline, ""));
        reading
            .missing
            .extend(self.stopped.iter().map(|reason| format!("the scan stopped: {}", reason.what)));
        reading
            .missing
            .extend(self.skipped.iter().map(|note| note.trim_end_matches('.').to_owned()));
        reading.remarks.push(Remark::info(self.coverage.as_str()));
        reading
    }
}

/// Reads the stored body of a scan of metrics; `None` for any other query.
pub fn read_response(query: &Query, body: &[u8]) -> Option<Reading> {
    ScanRequest::from_query(query)?;
    Some(Report::from_body(body)?.to_reading())
}
