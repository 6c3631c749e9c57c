//! Decides whether the matches of a playbook belong together, and so suggest it.

use super::evaluate::{Measurement, Observation};
use super::files::{AnalyzedFile, list_files, measure_files};
use super::version::measure_versions;
use super::{Check, Evaluation, Playbook, Status};
use evidence::time::{Micros, Window};
use file_readers::files::report::FileAnalysis;

/// Matches that are further apart are unrelated. Rates and percentiles lag by about this much.
const MAX_DISTANCE_SECS: i64 = 300;
/// How far a match may extend beyond the one that explains it, since scrapes are not aligned.
const MARGIN_SECS: i64 = 60;
/// Only the strongest matches of a check are related to those of other checks.
const MAX_MATCHES: usize = 300;

/// An uploaded file: its ID, its analysis and the capture time given by a user.
pub type UploadedFile<'a, Id> = (Id, &'a FileAnalysis, Option<Micros>);

#[derive(Clone, Debug)]
pub struct Assessment<Id> {
    pub is_suggested: bool,
    /// The result of each check in the playbook's order, and the evidence that it rests on.
    pub checks: Vec<(Evaluation, Vec<Id>)>,
}

/// Evaluates all checks of a playbook. `query` gives the result of a check's query and its ID, or
/// the reason why there is none. Content of files that is dated outside `window` is ignored.
pub fn assess<Id: Copy + PartialEq>(
    playbook: &Playbook,
    query: impl Fn(&Check) -> (Measurement, Option<Id>),
    files: &[UploadedFile<'_, Id>],
    window: Option<Window>,
) -> Assessment<Id> {
    let reports: Vec<_> = files
        .iter()
        .map(|&(id, analysis, captured_at)| AnalyzedFile {
            id,
            report: &analysis.report,
            captured_at,
        })
        .collect();
    let measure = |check: &Check| {
        let versions = check
            .min_kafka_version()
            .map(|minimum| measure_versions(minimum, files.iter().map(|file| file.1)));
        let from_files = versions.or_else(|| measure_files(check, &reports, window));
        let mut sources: Vec<_> =
            from_files.map(|measurement| (measurement, None)).into_iter().collect();
        let (measurement, id) = query(check);
        if id.is_some() || sources.is_empty() {
            sources.push((measurement, id));
        }
        sources
    };
    let sources: Vec<_> = playbook.checks.iter().map(measure).collect();
    let measured = playbook.checks.iter().zip(&sources).map(|(check, sources)| {
        Measured::new(check, sources.iter().flat_map(|(it, _)| it.observations.iter()).collect())
    });
    let checks = Checks(measured.collect());
    let group = checks.find_best_group();
    let results = playbook.checks.iter().zip(&sources).map(|(check, sources)| {
        let results = sources.iter().map(|(measurement, id)| {
            let (evaluation, used) = checks.evaluate(check, measurement, group.as_deref());
            let ids = id.map_or_else(|| list_files(check, &used, &reports), |id| vec![id]);
            (evaluation, ids)
        });
        // A check with both a query and files takes the more conclusive result.
        let best = results.max_by_key(|(evaluation, _)| evaluation.status);
        best.unwrap_or_else(|| (Evaluation::without_data("Not queried"), Vec::new()))
    });
    Assessment { checks: results.collect(), is_suggested: group.is_some() }
}

struct Measured<'a> {
    check: &'a Check,
    observations: Vec<&'a Observation>,
    /// The strongest comes first.
    matches: Vec<&'a Observation>,
}

impl<'a> Measured<'a> {
    fn new(check: &'a Check, observations: Vec<&'a Observation>) -> Self {
        let mut matches = observations.clone();
        matches.retain(|seen| check.is_met_by(seen));
        matches.sort_by(|left, right| check.order_values(left.value, right.value));
        matches.truncate(MAX_MATCHES);
        Self { check, observations, matches }
    }
}

/// At most one match of each check, all related to each other. The first is of a key check.
type Group<'a> = Vec<(&'a Check, &'a Observation)>;

struct Checks<'a>(Vec<Measured<'a>>);

impl<'a> Checks<'a> {
    fn select(&self, ids: &[String]) -> Vec<&Measured<'a>> {
        self.0.iter().filter(|it| ids.contains(&it.check.id)).collect()
    }

    /// The check whose match explains this one in another way.
    fn find_explanation(&self, check: &Check, seen: &Observation) -> Option<&'a Check> {
        let mut others = self.select(&check.unless).into_iter();
        others.find(|it| it.matches.iter().any(|other| covers(other, seen))).map(|it| it.check)
    }

    /// Whether a required check matches too, or none of them says anything.
    fn meets_requirement(&self, check: &Check, seen: &Observation) -> bool {
        let required = self.select(&check.requires);
        let is_silent = |it: &&Measured<'_>| {
            it.matches.is_empty()
                && !it.observations.iter().any(|other| other.subject.agrees_with(&seen.subject))
        };
        required.iter().any(|it| it.matches.iter().any(|other| is_related(other, seen)))
            || required.iter().all(is_silent)
    }

    /// Whether the match has a second sign, if it needs one.
    fn is_confirmed(&self, check: &Check, seen: &Observation) -> bool {
        let confirms = |sign: &Measured<'_>| {
            let mut related = sign.matches.iter().filter(|other| is_related(other, seen));
            related.any(|other| self.find_explanation(sign.check, other).is_none())
        };
        check.confirmed_by.is_empty() || self.select(&check.confirmed_by).into_iter().any(confirms)
    }

    /// The largest group of related matches, if it suggests the playbook.
    fn find_best_group(&self) -> Option<Group<'a>> {
        let counted: Vec<(&Check, Vec<&Observation>)> = self
            .0
            .iter()
            .filter(|it| !self.is_condition(it.check))
            .map(|it| {
                let mut matches = it.matches.clone();
                matches.retain(|seen| {
                    self.find_explanation(it.check, seen).is_none()
                        && self.meets_requirement(it.check, seen)
                        && self.is_confirmed(it.check, seen)
                });
                (it.check, matches)
            })
            .collect();
        let keys: Vec<_> = counted.iter().filter(|(it, all)| it.key && !all.is_empty()).collect();
        let gather = |check: &'a Check, first: &'a Observation| {
            let mut group = vec![(check, first)];
            let mut others: Vec<_> = counted.iter().filter(|(it, _)| it.id != check.id).collect();
            others.sort_by_key(|(other, _)| !supports(other, check));
            for (other, matches) in others {
                let related = matches
                    .iter()
                    .find(|seen| group.iter().all(|(_, member)| is_related(member, seen)));
                group.extend(related.map(|seen| (*other, *seen)));
            }
            (group.iter().filter(|(other, _)| supports(other, check)).count(), group)
        };
        let starts =
            keys.iter().flat_map(|(check, all)| all.iter().map(move |seen| (*check, *seen)));
        let groups = starts.map(|(check, seen)| gather(check, seen));
        let (support, group) =
            groups.rev().max_by_key(|(support, group)| (*support, group.len()))?;
        // Key checks that each point somewhere else do not describe one failure.
        (support > 1 || keys.len() == 1).then_some(group)
    }

    fn is_condition(&self, check: &Check) -> bool {
        self.0.iter().any(|it| it.check.unless.contains(&check.id))
    }

    /// Leaves out what is unrelated to `group` or explained otherwise, and says so.
    fn evaluate<'m>(
        &self,
        check: &Check,
        measurement: &'m Measurement,
        group: Option<&[(&Check, &Observation)]>,
    ) -> (Evaluation, Vec<&'m Observation>) {
        let members = group.filter(|_| !self.is_condition(check)).unwrap_or_default();
        let find_objection = |seen: &Observation| {
            let is_match = check.is_met_by(seen);
            let others = || members.iter().map(|(_, member)| *member);
            if is_match && let Some(other) = self.find_explanation(check, seen) {
                Some(format!("\"{}\" also matched", other.title))
            } else if others().any(|it| !it.subject.agrees_with(&seen.subject)) {
                Some("the other matches have a different subject".to_owned())
            } else if is_match && others().any(|it| !is_near(it, seen)) {
                Some("the other matches are from a different time".to_owned())
            } else {
                None
            }
        };
        let (kept, dropped): (Vec<_>, Vec<_>) =
            measurement.observations.iter().partition(|seen| find_objection(seen).is_none());
        let mut evaluation = measurement.evaluate(check, &kept);
        let ignored = check.find_worst(dropped.iter().copied(), |seen| seen.value);
        if let Some(seen) = ignored.filter(|seen| kept.is_empty() || check.is_met_by(seen))
            && evaluation.status != Status::Matched
        {
            let (value, reason) = (check.format_value(seen.value), find_objection(seen));
            let note = format!(
                "Not counted: {value} ({}), because {}",
                seen.describe(),
                reason.unwrap_or_default()
            );
            if kept.is_empty() && self.find_explanation(check, seen).is_some() {
                evaluation.status = Status::NotMatched;
            }
            evaluation.detail =
                if kept.is_empty() { note } else { format!("{} · {note}", evaluation.detail) };
        } else if group.is_none() && check.key && evaluation.status == Status::Matched {
            evaluation.detail += &self.explain_lack_of_support(check, &kept);
        }
        (evaluation, if kept.is_empty() { dropped } else { kept })
    }

    fn explain_lack_of_support(&self, check: &Check, observations: &[&Observation]) -> String {
        let mut matches = observations.iter().filter(|seen| check.is_met_by(seen));
        if !matches.clone().any(|seen| self.is_confirmed(check, seen)) {
            return " · Not suggested: no second sign has the same subject and time".to_owned();
        }
        let missing = if matches.any(|seen| self.meets_requirement(check, seen)) {
            "another key check".to_owned()
        } else {
            let required = self.select(&check.requires).into_iter();
            required.map(|it| format!("\"{}\"", it.check.title)).collect::<Vec<_>>().join(" or ")
        };
        format!(" · Not suggested: no match of {missing} has the same subject and time")
    }
}

/// Whether a match of `other` is more than context for a match of `check`.
fn supports(other: &Check, check: &Check) -> bool {
    other.key || check.requires.contains(&other.id) || check.confirmed_by.contains(&other.id)
}

fn is_related(left: &Observation, right: &Observation) -> bool {
    is_near(left, right) && left.subject.agrees_with(&right.subject)
}

/// An observation without a time may be from any time.
fn is_near(left: &Observation, right: &Observation) -> bool {
    left.span.zip(right.span).is_none_or(|(left, right)| {
        left.start.secs().max(right.start.secs()) - left.end.secs().min(right.end.secs())
            <= MAX_DISTANCE_SECS
    })
}

/// Whether `outer` has the subject of `inner` and lasts for all of its time.
fn covers(outer: &Observation, inner: &Observation) -> bool {
    let is_within = outer.span.zip(inner.span).is_none_or(|(outer, inner)| {
        outer.start.secs() - MARGIN_SECS <= inner.start.secs()
            && inner.end.secs() <= outer.end.secs() + MARGIN_SECS
    });
    is_within && outer.subject.agrees_with(&inner.subject)
}
