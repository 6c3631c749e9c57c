//! Matches rows against the words of a claim.

use super::MAX_CITED_ROWS;
use crate::framework::excerpts::{ClaimTerms, crop_table};
use crate::framework::series_citations::has_measurements;
use claims::names::find_name;
use ledger::claim::Claim;
use ledger::model::state::State;
use views::proof::TableProof;

/// The text of a claim, and then that of its finding. A step often sums up a finding, and leaves out
/// the names and numbers that tell its row.
pub struct Wording {
    texts: Vec<String>,
    /// Those of each text.
    terms: Vec<ClaimTerms>,
    has_numbers: bool,
}

impl Wording {
    pub fn of(state: &State, claim: &Claim) -> Self {
        let finding = claim.finding.and_then(|id| state.findings.get(&id));
        let mut texts = vec![claim.text.clone()];
        texts.extend(finding.map(|finding| finding.text.clone()));
        texts.dedup();
        Self::new(texts)
    }

    fn new(texts: Vec<String>) -> Self {
        let terms = texts.iter().map(|text| ClaimTerms::new(text)).collect();
        let has_numbers = texts.iter().any(|text| has_measurements(text));
        Self { texts, terms, has_numbers }
    }

    pub fn join(&self) -> String {
        self.texts.join(" ")
    }

    /// Whether it repeats a sentence, as a drafted finding does.
    pub fn contains(&self, sentence: &str) -> bool {
        !sentence.is_empty() && self.texts.iter().any(|text| text.contains(sentence))
    }

    /// Whether it has the whole name: `billing-eu` does not mention `billing`.
    pub fn mentions(&self, name: &str) -> bool {
        self.texts.iter().any(|text| find_name(text, name).is_some())
    }

    pub fn has_numbers(&self) -> bool {
        self.has_numbers
    }

    /// Whether `text` has one of its numbers.
    pub fn shares_number(&self, text: &str) -> bool {
        self.terms.iter().any(|terms| terms.holds_number(text))
    }

    /// The indexes of the rows that hold its numbers or words, the best first.
    pub fn choose_rows(&self, rows: &[String]) -> Vec<usize> {
        let choose = |terms: &ClaimTerms| terms.choose_rows(rows, MAX_CITED_ROWS);
        self.terms.iter().map(choose).find(|chosen| !chosen.is_empty()).unwrap_or_default()
    }

    /// The indexes of the `cited` rows, which count from 1, or else of those that match.
    pub fn choose_cited_rows(&self, rows: &[String], cited: &[u32]) -> Vec<usize> {
        if cited.is_empty() {
            return self.choose_rows(rows);
        }
        let indexes = cited.iter().filter_map(|row| usize::try_from(*row).ok()?.checked_sub(1));
        let (indexes, texts): (Vec<usize>, Vec<String>) =
            indexes.filter_map(|index| Some((index, rows.get(index)?.clone()))).unzip();
        let best = self.choose_rows(&texts);
        // A cited row is shown even if it does not match.
        let others = (0..texts.len()).filter(|position| !best.contains(position));
        best.iter()
            .copied()
            .chain(others)
            .filter_map(|position| indexes.get(position).copied())
            .collect()
    }

    /// Keeps the rows that are marked as cited, else those that match, else the first. `None` if the
    /// table is empty.
    pub fn crop(&self, mut table: TableProof) -> Option<TableProof> {
        if !table.rows.iter().any(|row| row.is_cited) {
            let texts: Vec<String> = table.rows.iter().map(|row| row.cells.join(" ")).collect();
            let mut chosen = self.choose_rows(&texts);
            if chosen.is_empty() {
                chosen.push(0);
            }
            for index in chosen {
                table.rows.get_mut(index)?.is_cited = true;
            }
        }
        crop_table(table, &ClaimTerms::new(&self.join()))
    }
}

#[cfg(test)]
mod tests {
    use super::Wording;

    #[test]
    fn a_part_of_a_name_is_no_mention() {
        let wording = Wording::new(vec!["billing-eu and (broker-12) lag behind mail.".to_owned()]);
        for name in ["billing-eu", "broker-12", "mail"] {
            assert!(wording.mentions(name), "{name}");
        }
        for name in ["billing", "broker-1", "eu", ""] {
            assert!(!wording.mentions(name), "{name}");
        }
    }
}
