//! Explains the scores and the order of the evidence matrix.

use crate::ui::list::CollectView;
use leptos::prelude::*;
use views::matrix::{Matrix, Row};

pub(super) fn render_scoring(matrix: &Matrix) -> AnyView {
    let rows = matrix.rows.iter().filter_map(|row| explain_score(matrix, row));
    let columns = matrix.columns.iter().filter_map(|column| {
        Some(format!("{}: standard deviation {:.2}", column.evidence, column.splits?))
    });
    view! {
        <p>
            "Ratings count from −2 to 2, and Against adds up the negative cell averages. "
            "Evidence that separates the hypotheses best comes first. "
            "Arrow keys move, 1 to 5 rate, and 0 means not applicable."
        </p>
        <ul>{rows.chain(columns).map(|line| view! { <li>{line}</li> }).collect_view()}</ul>
    }
    .into_any()
}

fn explain_score(matrix: &Matrix, row: &Row) -> Option<String> {
    let terms = row.cells.iter().zip(&matrix.columns).filter_map(|(cell, column)| {
        let mean = cell.mean.filter(|mean| *mean < 0.0 && !column.fallen)?;
        Some(format!("{} ({})", format_score(-mean), column.evidence))
    });
    let sum = terms.collect::<Vec<_>>().join(" + ");
    (!sum.is_empty()).then(|| format!("{}: {sum} = {}", row.hypothesis, format_score(row.against)))
}

/// Rounds to at most one decimal.
pub(super) fn format_score(score: f64) -> String {
    // Adding zero turns -0 into 0.
    ((score * 10.0).round() / 10.0 + 0.0).to_string()
}
