//! A comparison as evidence: its table, its caveats and its proof.

use super::Signals;
use analysis::framework::proofs::{MAX_CITED_ROWS, Wording, build_proof_table};
use analysis::framework::registry::EvidenceStore;
use analysis::framework::views::{ResultView, read_stored};
use async_trait::async_trait;
use evidence::display::{format_count, format_duration, format_value};
use evidence::reading::{Column, ColumnRole, Data, Headline, Outcome, Reading, Remark, Table};
use file_readers::files::report::row;
use ledger::claim::{CitedEvidence, Claim};
use ledger::id::EvidenceId;
use ledger::model::state::Evidence;
use ledger::rules::evidence_title::title_without_query;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use service_types::error::ApiError;
use service_types::tally::{Mark, Row, Tally, describe_episode};
use std::collections::BTreeSet;
use views::proof::{Proof, ProofContent, TableRow};

/// More would crowd the rows out of an agent's first page.
const MAX_LISTED_EPISODES: usize = 30;

/// The stored body. Whatever reads a calculation reads it as a table, with one row for each series.
#[derive(Serialize)]
pub struct StoredTally {
    #[serde(flatten)]
    pub reading: Reading,
    pub tally: Tally,
}

impl StoredTally {
    /// The headline and the remarks go into an event, which outlasts a redaction. So they name no series.
    pub(super) fn new(tally: Tally, signals: Signals, input: EvidenceId) -> Self {
        let headline = Headline::new(write_headline(&tally), "");
        let attribute = |text: String| format!("{input}: {text}");
        let warnings = signals.warnings.into_iter().map(attribute);
        let warnings = describe_coverage(&tally, signals.step_us, input).chain(warnings);
        let truncated = signals.truncated;
        let reading = Reading {
            missing: signals.missing.into_iter().map(attribute).collect(),
            truncated: (!truncated.is_empty()).then(|| attribute(truncated.join("; "))),
            remarks: warnings.map(Remark::warning).collect(),
            ..Reading::succeeded(Outcome::Value, headline, Data::Table(build_table(&tally)))
        };
        Self { reading, tally }
    }

    /// It comes first, because a summary keeps only the first few remarks.
    pub fn warn(&mut self, text: String) {
        self.reading.remarks.insert(0, Remark::warning(text));
    }
}

/// The text of its query. It has the levels that were typed, so that they confirm no number.
pub fn describe_query(tally: &Tally) -> String {
    let mut text = "Compared with episodes".to_owned();
    if tally.criteria.counts_no_data {
        text.push_str(&format!(", counting no data as not {}", tally.criteria.name_direction()));
    }
    let typed = tally.rows.iter().filter(|row| row.is_level_set);
    let levels: BTreeSet<_> = typed.map(|row| row.level.to_string()).collect();
    if !levels.is_empty() {
        let side = if tally.criteria.is_lowered { "below" } else { "above" };
        let (direction, levels) =
            (tally.criteria.name_direction(), levels.into_iter().collect::<Vec<_>>());
        text.push_str(&format!(", counting values {side} {} as {direction}", levels.join(" or ")));
    }
    text
}

fn write_headline(tally: &Tally) -> String {
    let episodes = format_count(tally.episodes.len(), "episode");
    let direction = tally.criteria.title_direction();
    match tally.rows.as_slice() {
        [row] => {
            format!("{direction} in {} of {episodes}{}", row.count_beyond(), qualify_count(row))
        }
        rows => format!("{} series compared with {episodes}", rows.len()),
    }
}

/// The episodes that are neither counted nor counter-examples, such as `, 2 unknown`.
fn qualify_count(row: &Row) -> String {
    let brief = row.marks.iter().filter(|mark| **mark == Mark::Brief).count();
    let mut text = String::new();
    text.extend((brief > 0).then(|| format!(", briefly in {brief} more")));
    text.extend((row.count_unknown() > 0).then(|| format!(", {} unknown", row.count_unknown())));
    text
}

fn describe_coverage(
    tally: &Tally,
    step_us: i64,
    input: EvidenceId,
) -> impl Iterator<Item = String> {
    let step = format_duration(step_us);
    let reasons = [
        (vec![Mark::Outside], format!("{input} does not cover")),
        (
            vec![Mark::TooShort, Mark::TooCoarse],
            format!("The step of {input}, {step}, is too long for"),
        ),
        (vec![Mark::NoData], format!("A series of {input} lacks data in")),
    ];
    reasons.into_iter().filter_map(move |(marks, reason)| {
        let has_mark = |index: &usize| {
            tally
                .rows
                .iter()
                .filter_map(|row| row.marks.get(*index))
                .any(|mark| marks.contains(mark))
        };
        let count = (0..tally.episodes.len()).filter(has_mark).count();
        let all = format_count(tally.episodes.len(), "episode");
        (count > 0).then(|| format!("{reason} {count} of {all}. What happened then is unknown."))
    })
}

fn build_table(tally: &Tally) -> Table {
    let direction = tally.criteria.name_direction();
    let columns = vec![
        Column::new("series", ColumnRole::Key),
        Column::new(format!("{direction}_in"), ColumnRole::Count),
        Column::new(format!("not_{direction}_in"), ColumnRole::Count),
        Column::new("unknown_in", ColumnRole::Count),
        Column::new("episodes", ColumnRole::Count),
        Column::new("between_percent", ColumnRole::Value),
        Column::new("threshold", ColumnRole::Value),
        Column::new("marks", ColumnRole::Value),
        Column::new("counter_example", ColumnRole::Value),
        Column::new("counter_example_seconds", ColumnRole::Value),
    ];
    let to_cells = |row: &Row| {
        let counter_example = row.counter_example.and_then(|index| tally.episodes.get(index));
        Vec::from(row![
            row.name,
            row.count_beyond(),
            row.marks.len() - row.count_beyond() - row.count_unknown(),
            row.count_unknown(),
            row.marks.len(),
            row.between.map(|share| (share * 1e5).round() / 1e3),
            row.level,
            write_marks(tally, row),
            counter_example.map(|episode| episode.start),
            counter_example.map(|episode| episode.secs() as f64),
        ])
    };
    Table { columns, rows: tally.rows.iter().map(to_cells).collect(), total: None }
}

fn write_marks(tally: &Tally, row: &Row) -> String {
    row.marks.iter().map(|mark| mark.to_symbol(tally.criteria)).collect()
}

/// A comparison with episodes as the view of its result.
#[derive(Serialize, Deserialize)]
#[serde(transparent)]
pub struct TallyView(pub Tally);

#[async_trait]
impl ResultView for TallyView {
    async fn read(store: &dyn EvidenceStore, id: EvidenceId) -> Result<Self, ApiError> {
        #[derive(Deserialize)]
        struct Body {
            tally: Tally,
        }
        Ok(Self(read_stored::<Body>(store, id).await?.tally))
    }

    fn is_stored(_record: &Evidence) -> bool {
        false
    }

    async fn prove(
        self: Box<Self>,
        store: &dyn EvidenceStore,
        claim: &Claim,
        cited: &CitedEvidence,
    ) -> Option<Proof> {
        let state = store.state();
        let wording = Wording::of(state, claim);
        let numbered = || self.0.rows.iter().zip(1..);
        let is_meant = |(row, number): &(&Row, u32)| match cited.lines.as_slice() {
            [] => row.name.split([',', '=', ' ']).any(|part| {
                let is_shared = self.0.rows.iter().all(|other| other.name.contains(part));
                !is_shared && part.contains(char::is_alphabetic) && wording.mentions(part)
            }),
            lines => lines.contains(number),
        };
        let meant = numbered().filter(is_meant).take(MAX_CITED_ROWS.max(cited.lines.len()));
        let meant: Vec<_> = meant.map(|(_, number)| number).collect();
        if meant.is_empty() && !cited.lines.is_empty() {
            return None;
        }
        // The series that lines up best is shown for comparison.
        let leading = if meant.is_empty() { MAX_CITED_ROWS } else { 1 };
        let shown =
            numbered().filter(|(_, number)| *number as usize <= leading || meant.contains(number));
        let rows = shown.map(|(row, number)| {
            TableRow::new(list_proof_cells(&self.0, row), meant.contains(&number))
        });
        let count = format!("{} in", self.0.criteria.title_direction());
        let level = self.0.criteria.title_level();
        let columns = ["Series", &count, "Between episodes", level, "Counter-example"];
        let table = build_proof_table(&columns, rows.collect());

        let input = state.evidence.get(state.evidence.get(&cited.id)?.inputs().first()?)?;
        let episodes = format_count(self.0.episodes.len(), "episode");
        let title = format!("{}, compared with {episodes}", title_without_query(state, input));
        let mut detail = format!("{} of {} series", table.rows.len(), self.0.rows.len());
        if self.0.criteria.counts_no_data {
            detail.push_str(&format!(
                " · No data counts as not {}",
                self.0.criteria.name_direction()
            ));
        }
        Some(Proof::new(cited.id, title, detail, ProofContent::Table(table)))
    }

    fn summarize(&self) -> Option<Value> {
        let explain = |mark: Mark| {
            format!("{} {}", mark.to_symbol(self.0.criteria), mark.describe(self.0.criteria))
        };
        let known = [Mark::Beyond, Mark::Brief, Mark::Within].map(explain).join(", ");
        let listed = self.0.episodes.iter().copied().take(MAX_LISTED_EPISODES);
        let omitted = self.0.episodes.len().saturating_sub(MAX_LISTED_EPISODES);
        let rest = (omitted > 0).then(|| format!("and {omitted} more"));
        Some(json!({
            "episodes": listed.map(describe_episode).chain(rest).collect::<Vec<_>>(),
            "marks": format!("One for each episode: {known}, ? Unknown"),
        }))
    }
}

fn list_proof_cells(tally: &Tally, row: &Row) -> Vec<String> {
    vec![
        row.name.clone(),
        format!("{} of {}{}", row.count_beyond(), row.marks.len(), qualify_count(row)),
        row.describe_between(),
        format_value(row.level, &tally.unit),
        tally.describe_counter_example(row).unwrap_or_default(),
    ]
}
