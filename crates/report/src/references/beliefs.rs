//! Finds the sentences that rest on a retracted claim.
//!
//! Such a sentence has a warning that quotes the claim. Once its author keeps it as a
//! [`PastBelief`], the warning shrinks to [`PAST_BELIEF`].

use super::links::read_last_label;
use super::{Rewriter, text_of};
use crate::Doubt;
use ledger::id::AnyId;
use ledger::model::actor::Names;
use ledger::model::authoring::PastBelief;
use ledger::model::event::Profile;
use ledger::model::state::State;
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::text::Prose;
use ledger::text::tokens::{Element, Token, tokenize};
use std::collections::BTreeSet;

pub(super) const PAST_BELIEF: &str = "a past belief, since retracted";

/// What an incident has retracted, and which of the affected sentences their authors have kept.
#[derive(Default)]
pub(crate) struct Retracted {
    pub(super) impact: RetractionImpact,
    kept: Vec<PastBelief>,
}

impl Retracted {
    pub fn of(state: &State) -> Self {
        let kept = state.list_section_edits().flat_map(|stored| stored.value.past_beliefs.clone());
        Self { impact: RetractionImpact::of(state), kept: kept.collect() }
    }

    /// The sentences of `text` that have the full warning.
    pub(crate) fn list_unsettled(
        &self,
        state: &State,
        text: &Prose,
        is_typed: bool,
    ) -> Vec<PastBelief> {
        let (names, profile) = (&Names::default(), Profile::Internal);
        let rewriter = Rewriter { state, names, profile, listed: None, retracted: self };
        if state.fallen.is_empty() || !is_typed && rewriter.is_cleared(&text.0) {
            return Vec::new();
        }
        let sentences = split_sentences(&tokenize(&text.0));
        let beliefs = sentences.iter().map(|sentence| self.to_belief(state, sentence));
        beliefs
            .filter(|belief| !belief.retracted.is_empty() && !self.kept.contains(belief))
            .collect()
    }

    /// The citations in kept sentences, each as the number of tokens that follow it.
    pub(super) fn locate_kept(&self, state: &State, tokens: &[Token]) -> BTreeSet<usize> {
        if self.kept.is_empty() {
            return BTreeSet::new();
        }
        let mut sentences = split_sentences(tokens);
        sentences.retain(|sentence| self.kept.contains(&self.to_belief(state, sentence)));
        let citations = sentences.iter().flat_map(|sentence| &sentence.citations);
        citations.map(|citation| citation.tokens_after).collect()
    }

    fn to_belief(&self, state: &State, sentence: &Sentence) -> PastBelief {
        let mut retracted = BTreeSet::new();
        for PlacedCitation { id, .. } in &sentence.citations {
            retracted.extend(state.is_retracted(*id).then_some(*id));
            retracted.extend(self.impact.for_item(*id).iter().flat_map(|lost| lost.list_claims()));
        }
        // The mark of a doubtful number can come and go while the author's words stay.
        let words =
            [Doubt::Absent, Doubt::Reported].iter().fold(sentence.words.clone(), |words, doubt| {
                words.replace(&format!(" ({})", doubt.label()), "")
            });
        PastBelief { sentence: words.trim().to_owned(), retracted: retracted.into_iter().collect() }
    }
}

#[derive(Default)]
struct Sentence {
    words: String,
    citations: Vec<PlacedCitation>,
}

struct PlacedCitation {
    id: AnyId,
    tokens_after: usize,
}

impl Sentence {
    fn has_ended(&self) -> bool {
        self.words.strip_suffix(' ').is_some_and(|words| words.ends_with(['.', '!', '?']))
    }
}

/// Citations after a full stop belong to the sentence before it, unless they start the next one.
fn split_sentences(tokens: &[Token]) -> Vec<Sentence> {
    let mut sentences = Vec::new();
    let mut current = Sentence::default();
    for (position, token) in tokens.iter().enumerate() {
        let words = match token {
            Token::Text(text) | Token::Code(text) | Token::Mention(text) => text.as_str(),
            Token::LineBreak => " ",
            Token::Citation(cited) => {
                let has_words_after =
                    text_of(tokens.get(position + 1)).contains(char::is_alphabetic);
                if current.has_ended() && has_words_after {
                    sentences.push(std::mem::take(&mut current));
                }
                current.words.push_str(&cited.to_string());
                let tokens_after = tokens.len() - position - 1;
                current.citations.push(PlacedCitation { id: cited.id, tokens_after });
                continue;
            }
            Token::End(Element::Link(_)) => {
                let ids = read_last_label(tokens.get(..=position).unwrap_or_default());
                let tokens_after = tokens.len() - position - 1;
                let place = |id| PlacedCitation { id, tokens_after };
                current.citations.extend(ids.into_iter().map(place));
                continue;
            }
            Token::Start(element) | Token::End(element) if !element.is_inline() => {
                sentences.push(std::mem::take(&mut current));
                continue;
            }
            _ => continue,
        };
        for letter in words.chars() {
            if current.has_ended() && !matches!(letter, '(' | '[') {
                sentences.push(std::mem::take(&mut current));
            }
            current.words.push(letter);
        }
    }
    sentences
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_citation_stays_with_the_sentence_that_it_supports() {
        let text = "It took 7.5 s (F-1). F-2 says so.\nbroker-a stalled. (F-3)\n\n- It healed. F-4";
        let mut sentences = split_sentences(&tokenize(text));
        sentences.retain(|sentence| !sentence.citations.is_empty());
        assert_eq!(
            sentences.iter().map(|sentence| sentence.words.trim()).collect::<Vec<_>>(),
            ["It took 7.5 s (F-1).", "F-2 says so.", "broker-a stalled. (F-3)", "It healed. F-4"]
        );
    }
}
