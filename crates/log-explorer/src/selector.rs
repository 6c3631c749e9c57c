//! Finds the filters that select the lines of a pattern, and no others.
//!
//! It starts with the pattern's longest phrases and its level. While lines of other patterns pass
//! these too, it adds the filter that removes most of them and keeps all of the pattern's own.
//!
//! For example, the phrase `payment failed` of the pattern `payment failed <*>` also selects the lines
//! of `payment failed <*> will retry`. Adding "does not contain `will retry`" removes those.

mod matcher;
mod phrases;

pub(super) use matcher::{Matcher, Matching};

use super::filter::list_values;
use evidence::logs::stack_trace::find_root_cause;
use evidence::telemetry::{FieldRole, Roles};
use file_readers::logs::patterns::{Pattern, PatternId, find_field_code};
use file_readers::logs::record;
use phrases::{find_longest_in_message, find_source_field, list_phrase_filters};
use service_types::explore::{Condition, Filter, LogLine};
use std::collections::{BTreeSet, HashMap};

/// How many phrases the filters start with. This limit and the next keep a request that counts many
/// patterns short enough to record.
const MAX_PHRASES: usize = 3;
const MAX_FILTERS: usize = 9;
/// The other lines that filters may select, as a share of the pattern's own. With any, the count is
/// marked as an estimate. With more, it would mislead, and the pattern gets no filters.
const MAX_EXCESS: f64 = 0.1;

/// A sampled line with its pattern.
#[derive(Clone, Copy)]
pub(super) struct Member<'a> {
    pub line: &'a LogLine,
    /// How many lines it stands for.
    pub weight: f64,
    pub pattern: PatternId,
}

#[derive(Default)]
pub(super) struct PatternFilters {
    /// Empty if no filters select the pattern.
    pub filters: Vec<Filter>,
    /// Whether they select no known line of another pattern.
    pub is_exact: bool,
}

/// Filters that all lines of a pattern pass. Lines of other patterns may pass them too.
pub(super) struct Description<'a> {
    /// Its phrases, the longest first, and its code.
    pub filters: Vec<Filter>,
    pub lines: Vec<&'a LogLine>,
}

/// The filters for the phrases that all lines of a pattern have, the longest first.
struct Phrases<'a> {
    example: &'a LogLine,
    message_field: Option<&'a str>,
    filters: Vec<Filter>,
}

/// Finds filters for the patterns of some lines. A set of lines is a list of indices into `members`.
pub(super) struct Selector<'a> {
    members: Vec<Member<'a>>,
    patterns: HashMap<PatternId, &'a Pattern>,
    matcher: Matcher<'a>,
    roles: &'a Roles,
}

impl<'a> Selector<'a> {
    pub fn new(
        patterns: &'a [Pattern],
        members: Vec<Member<'a>>,
        matching: Matching,
        roles: &'a Roles,
    ) -> Self {
        let matcher = Matcher::new(members.iter().map(|member| member.line).collect(), matching);
        let patterns = patterns.iter().map(|pattern| (pattern.id, pattern)).collect();
        Self { members, patterns, matcher, roles }
    }

    pub fn select(&mut self, pattern: &Pattern) -> PatternFilters {
        let (own, others): (Vec<_>, Vec<_>) =
            (0..self.members.len()).partition(|index| self.is_member(*index, pattern));
        let Some(Phrases { example, message_field, mut filters }) =
            self.find_phrases(pattern, &own)
        else {
            return PatternFilters::default();
        };
        let mut candidates = filters.split_off(filters.len().min(MAX_PHRASES));
        if let Some(level) = self.match_role(example, FieldRole::Level)
            && self.is_shared(&level, &own)
        {
            filters.push(level);
        }
        // The source may have further codes, so excluding those of the sample would not do.
        if pattern.code.is_some() {
            let mut by_code = self.list_code_filters(pattern, example, message_field).into_iter();
            match by_code.find(|filter| self.is_shared(filter, &own)) {
                Some(filter) => filters.push(filter),
                None => return PatternFilters::default(),
            }
        }
        // The lines of other patterns that pass the filters so far.
        let mut excess = self.matcher.keep_all(&filters, others);
        if !excess.is_empty() {
            candidates.extend(self.list_traits(pattern, example, message_field));
            candidates.extend(self.list_exclusions(&excess, message_field));
            candidates.retain(|filter| self.is_shared(filter, &own));
            excess = self.add_best_filters(&mut filters, &candidates, excess);
        }
        if self.add_weights(&excess) > MAX_EXCESS * self.add_weights(&own) {
            return PatternFilters::default();
        }
        PatternFilters { filters, is_exact: excess.is_empty() }
    }

    /// `None` if no search finds the pattern's lines.
    pub fn describe(&mut self, pattern: &Pattern) -> Option<Description<'a>> {
        let own: Vec<_> =
            (0..self.members.len()).filter(|index| self.is_member(*index, pattern)).collect();
        let Phrases { example, message_field, mut filters } = self.find_phrases(pattern, &own)?;
        filters.truncate(MAX_FILTERS);
        let mut by_code = self.list_code_filters(pattern, example, message_field).into_iter();
        filters.extend(by_code.find(|filter| self.is_shared(filter, &own)));
        let lines = self.list_members(&own).map(|member| member.line).collect();
        Some(Description { filters, lines })
    }

    fn is_member(&self, index: usize, pattern: &Pattern) -> bool {
        self.members.get(index).is_some_and(|member| member.pattern == pattern.id)
    }

    /// `None` if the pattern has no phrase that a search finds.
    fn find_phrases(&mut self, pattern: &Pattern, own: &[usize]) -> Option<Phrases<'a>> {
        // The overflow holds whatever the miner could not tell apart, so nothing describes it.
        if pattern.id == PatternId::OVERFLOW {
            return None;
        }
        let example = self.list_members(own).next()?.line;
        let message_field = self.choose_message_field(pattern, example, own);
        let mut filters = list_phrase_filters(pattern, example, message_field);
        filters.retain(|filter| self.matcher.keeps_every(filter, own));
        (!filters.is_empty()).then_some(Phrases { example, message_field, filters })
    }

    /// Adds the candidate that removes most of `excess`, for as long as one helps. Returns what is left.
    fn add_best_filters(
        &mut self,
        filters: &mut Vec<Filter>,
        candidates: &[Filter],
        mut excess: Vec<usize>,
    ) -> Vec<usize> {
        while !excess.is_empty() && filters.len() < MAX_FILTERS {
            let tried =
                candidates.iter().map(|filter| (filter, self.matcher.keep(filter, &excess)));
            match tried.min_by_key(|(_, remaining)| remaining.len()) {
                Some((best, remaining)) if remaining.len() < excess.len() => {
                    filters.push(best.clone());
                    excess = remaining;
                }
                _ => break,
            }
        }
        excess
    }

    fn list_members(&self, lines: &[usize]) -> impl Iterator<Item = Member<'a>> {
        lines.iter().filter_map(|index| self.members.get(*index).copied())
    }

    fn add_weights(&self, lines: &[usize]) -> f64 {
        self.list_members(lines).map(|member| member.weight).sum()
    }

    /// The field in which all the `own` lines have the pattern's longest phrase, or any field if there
    /// is no single one. `None` if the message was composed from fields, as that of a request is.
    fn choose_message_field(
        &mut self,
        pattern: &Pattern,
        example: &'a LogLine,
        own: &[usize],
    ) -> Option<&'a str> {
        // In a file, this name stands for the message wherever that came from.
        if self.matcher.matching == Matching::Substring {
            return Some("message");
        }
        let usual = record::find_message_field(example, self.roles)?;
        let Some(phrase) = find_longest_in_message(pattern, example) else { return Some(usual) };
        let alternatives = example.fields.iter().map(|(name, _)| name.as_str()).filter(|name| {
            FieldRole::Message.rank(name).is_some() && record::find_carrier(example, name).is_none()
        });
        let has_phrase = |field: &&str| {
            self.matcher.keeps_every(&Filter::new(field, Condition::Contains, phrase), own)
        };
        Some([usual].into_iter().chain(alternatives).find(has_phrase).unwrap_or(Filter::ANY_FIELD))
    }

    /// The filter for the lines with the same level or service as this one.
    fn match_role(&self, line: &LogLine, role: FieldRole) -> Option<Filter> {
        let (field, _) = record::find(line, self.roles, role)?;
        record::match_field(line, field)
    }

    /// The filters that may find the pattern's code, in a field or in the root exception.
    fn list_code_filters(
        &self,
        pattern: &Pattern,
        example: &LogLine,
        message_field: Option<&str>,
    ) -> Vec<Filter> {
        let mut filters = Vec::new();
        let Some(code) = pattern.code.as_deref() else { return filters };
        let trace = record::find(example, self.roles, FieldRole::StackTrace);
        if let Some(field) =
            trace.map(|(name, _)| find_source_field(example, name)).or(message_field)
            && let Some(cause) = find_root_cause(trace.map_or(&example.message, |(_, text)| text))
            && let Some((earlier, _)) = cause.message.split_once(code)
        {
            // Without the word before it, the code would also match a line number or an ID.
            let phrase = match earlier.split_inclusive(' ').next_back() {
                Some(word) => format!("{word}{code}"),
                None => format!("{}: {code}", cause.exception),
            };
            filters.push(Filter::new(field, Condition::Contains, phrase.as_str()));
        }
        if let Some(found) = find_field_code(&example.fields).filter(|found| found.code == code) {
            if list_values(example, found.field).any(|value| value == code) {
                filters.extend(record::match_field(example, found.field));
            } else {
                filters.push(Filter::new(
                    find_source_field(example, found.field),
                    Condition::Contains,
                    code,
                ));
            }
        }
        filters
    }

    /// What may set a pattern apart from one with the same words: its service, exception and frame.
    fn list_traits(
        &self,
        pattern: &Pattern,
        example: &LogLine,
        message_field: Option<&str>,
    ) -> Vec<Filter> {
        let mut traits = Vec::new();
        if pattern.services.len() == 1 {
            traits.extend(self.match_role(example, FieldRole::Service));
        }
        let trace_field = record::find(example, self.roles, FieldRole::StackTrace)
            .map(|(name, _)| find_source_field(example, name));
        if let Some(field) = trace_field.or(message_field) {
            for name in pattern.exception.iter().chain(&pattern.frame) {
                traits.push(Filter::new(field, Condition::Contains, name));
            }
        }
        traits
    }

    /// The negated phrases, levels, codes and traits of the patterns of these lines.
    fn list_exclusions(&self, lines: &[usize], message_field: Option<&str>) -> Vec<Filter> {
        let mut seen = BTreeSet::new();
        let mut filters = Vec::new();
        for member in self.list_members(lines) {
            let is_first_of_pattern = seen.insert(member.pattern);
            if is_first_of_pattern && let Some(pattern) = self.patterns.get(&member.pattern) {
                filters.extend(list_phrase_filters(pattern, member.line, message_field));
                filters.extend(self.match_role(member.line, FieldRole::Level));
                filters.extend(self.list_code_filters(pattern, member.line, message_field));
                filters.extend(self.list_traits(pattern, member.line, message_field));
            }
        }
        filters.into_iter().map(|filter| Filter { is_negated: true, ..filter }).collect()
    }

    /// Whether all the lines pass. `Equals` must hold both for the whole value, as the filter means
    /// it, and as a phrase, as its KQL does.
    fn is_shared(&mut self, filter: &Filter, lines: &[usize]) -> bool {
        if filter.condition == Condition::Equals && !filter.is_negated {
            let has_whole_value = |member: Member<'_>| {
                list_values(member.line, &filter.field).any(|value| *value == filter.value)
            };
            if !self.list_members(lines).all(has_whole_value) {
                return false;
            }
        }
        self.matcher.keeps_every(filter, lines)
    }
}
