//! Turns a comparison into charts and a table.

use super::Comparison;
use charts::inline::{Bar, BarChart, Overlay};
use evidence::display::{format_relative_change, format_value};
use evidence::reading::{Cell, Column, ColumnRole, Table};
use evidence::time::Micros;
use ledger::id::EvidenceId;
use recovery::result_comparison::{Change, Row, Side};
use service_types::results::{ComparisonView, Figure};

const MAX_FIGURES: usize = 12;
const MAX_ROWS: usize = 200;

impl Comparison {
    /// For example, "2 changed, 1 gone".
    pub fn summarize(&self) -> String {
        let groups = self.rows.chunk_by(|one, next| one.change == next.change);
        let mut parts: Vec<_> = groups
            .filter_map(|rows| Some(format!("{} {}", rows.len(), label(rows.first()?.change))))
            .collect();
        let with_gaps = self.rows.iter().filter(|row| has_gaps(row)).count();
        parts
            .extend((with_gaps > 0).then(|| format!("{with_gaps} with points in only one result")));
        if parts.is_empty() { "No values to compare".to_owned() } else { parts.join(", ") }
    }

    pub(crate) fn to_view(&self) -> ComparisonView {
        let has_times =
            |row: &Row| self.sides().iter().any(|(_, side)| !list_points(side, row).is_empty());
        let is_over_time = self.rows.iter().any(has_times);
        let rows = (self.rows.iter())
            .filter(|row| has_times(row) == is_over_time)
            .filter(|row| !self.is_rerun() || row.change != Change::Unchanged || has_gaps(row));
        let drawable = rows.clone().count();
        let draw = if is_over_time { Self::draw_lines } else { Self::draw_bars };
        let figures = rows.take(MAX_FIGURES).map(|row| draw(self, row)).collect();
        let footnotes = [
            is_over_time.then(|| "Values over time are averaged where both have data.".to_owned()),
            (drawable > MAX_FIGURES).then(|| format!("{MAX_FIGURES} of {drawable} are charted.")),
            (self.rows.len() > MAX_ROWS)
                .then(|| format!("{MAX_ROWS} of {} are listed.", self.rows.len())),
        ];
        ComparisonView {
            summary: self.summarize(),
            warnings: self.warnings.clone(),
            figures,
            table: self.build_table(),
            footnote: footnotes.into_iter().flatten().collect::<Vec<_>>().join(" "),
        }
    }

    fn is_rerun(&self) -> bool {
        self.result.1.window == self.baseline.1.window
    }

    fn sides(&self) -> [&(EvidenceId, Side); 2] {
        [&self.result, &self.baseline]
    }

    /// A side without data has no unit.
    fn unit(&self) -> &str {
        self.result.1.unit.as_str().max(&self.baseline.1.unit)
    }

    fn name_sides(&self) -> [String; 2] {
        if self.is_rerun() {
            return [format!("Rerun ({})", self.result.0), format!("Stored ({})", self.baseline.0)];
        }
        self.sides().map(|(id, side)| format!("{} ({id})", side.window.start.short()))
    }

    fn draw_lines(&self, row: &Row) -> Figure {
        let ([new_name, old_name], [(_, new), (_, old)]) = (self.name_sides(), self.sides());
        let change = self.describe_change(row);
        let overlay = Overlay {
            window: new.window,
            step_secs: new.step_secs.or(old.step_secs),
            unit: self.unit(),
            lines: [
                (new_name.as_str(), list_points(new, row)),
                (old_name.as_str(), list_points(old, row)),
            ],
            description: &format!("{}, {new_name} against {old_name}: {change}", row.name),
        };
        Figure { caption: format!("{}: {change}", row.name), html: overlay.to_html() }
    }

    fn draw_bars(&self, row: &Row) -> Figure {
        // A bar would present an incomplete value as a measurement.
        let html = if row.change == Change::Unknown {
            String::new()
        } else {
            let values = self.name_sides().into_iter().zip([row.value, row.baseline]);
            let bars = values.map(|(name, value)| Bar { name, value, status: None }).collect();
            let (title, unit) = (row.name.clone(), self.unit().to_owned());
            BarChart { title, bars, unit }.to_rows(usize::MAX)
        };
        Figure { caption: format!("{}: {}", row.name, self.describe_change(row)), html }
    }

    fn describe_change(&self, row: &Row) -> String {
        let Some(difference) = row.difference().filter(|difference| *difference != 0.0) else {
            return label(row.change).to_owned();
        };
        let share = (row.baseline.filter(|baseline| *baseline > 0.0))
            .map(|baseline| format!(" ({})", format_relative_change(difference / baseline)));
        let sign = if difference > 0.0 { "+" } else { "" };
        let difference = format_value(difference, self.unit()).replace('%', " percentage points");
        format!("{sign}{difference}{}", share.unwrap_or_default())
    }

    fn build_table(&self) -> Table {
        let [new_name, old_name] = self.name_sides();
        let values = [old_name.as_str(), &new_name, "Change", "Points"]
            .map(|name| Column::new(name, ColumnRole::Value));
        let to_cells = |row: &Row| {
            vec![
                Cell::Text(row.name.clone()),
                format_cell(&self.baseline.1, row, row.baseline, self.unit()),
                format_cell(&self.result.1, row, row.value, self.unit()),
                Cell::Text(self.describe_change(row)),
                Cell::Text(self.describe_points(row)),
            ]
        };
        Table {
            columns: [Column::new("Name", ColumnRole::Key)].into_iter().chain(values).collect(),
            rows: self.rows.iter().take(MAX_ROWS).map(to_cells).collect(),
            total: None,
        }
    }

    fn describe_points(&self, row: &Row) -> String {
        let compared = matches!(row.change, Change::Changed | Change::Unchanged)
            .then(|| format!("{} of {} differ", row.changed_points, row.shared_points));
        let unpaired = [(row.added_points, self.result.0), (row.gone_points, self.baseline.0)]
            .map(|(count, id)| (count > 0).then(|| format!("{count} only in {id}")));
        [compared].into_iter().chain(unpaired).flatten().collect::<Vec<_>>().join(", ")
    }
}

fn label(change: Change) -> &'static str {
    match change {
        Change::Changed => "changed",
        Change::Added => "added",
        Change::Gone => "gone",
        Change::Unknown => "not comparable",
        Change::Unchanged => "unchanged",
    }
}

fn has_gaps(row: &Row) -> bool {
    row.shared_points > 0 && row.added_points + row.gone_points > 0
}

fn list_points(side: &Side, row: &Row) -> Vec<(Micros, f64)> {
    let points = side.measures.get(&row.name).into_iter().flat_map(|measure| &measure.points);
    points.filter_map(|(at, value)| Some(((*at)?, *value))).collect()
}

fn format_cell(side: &Side, row: &Row, value: Option<f64>, unit: &str) -> Cell {
    let is_lower_bound = side.measures.get(&row.name).is_some_and(|one| one.is_lower_bound);
    let prefix = if is_lower_bound { "at least " } else { "" };
    value.map_or(Cell::None, |value| Cell::Text(format!("{prefix}{}", format_value(value, unit))))
}
