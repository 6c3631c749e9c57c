//! The parts of a planned query, and the values that pass between them.
//!
//! A node is never evaluated at an earlier time than before, so it can forget old samples.

use std::cell::OnceCell;
use std::rc::Rc;

use promql_parser::parser::Call;
use rustc_hash::FxHashMap;

use super::labels::{ENTRY_BYTES, IdSet, LabelSets, LabelsId};
use crate::prometheus::budget::Budget;
use crate::prometheus::error::{Error, Result};
use crate::prometheus::storage::Storage;
use crate::store::Sample;

/// What the nodes of one query share.
pub struct Context<'store> {
    pub storage: Storage<'store>,
    pub budget: &'store Budget,
    pub labels: LabelSets<'store>,
    /// For how long after this step the instant selectors keep their results. Each one lowers it.
    pub steady_ms: i64,
    /// The calls over a range that have one result for the whole query.
    pub shared_calls: Vec<SharedCall>,
}

pub struct SharedCall {
    pub call: Call,
    pub result: Rc<OnceCell<Vector>>,
}

impl<'store> Context<'store> {
    pub fn new(storage: Storage<'store>, budget: &'store Budget) -> Self {
        Self {
            storage,
            budget,
            labels: LabelSets::new(storage, budget),
            steady_ms: i64::MAX,
            shared_calls: Vec::new(),
        }
    }
}

/// The value of one series at one step.
#[derive(Clone, Copy)]
pub struct Element {
    pub labels: LabelsId,
    pub value: f64,
}

pub type Vector = Vec<Element>;

type Evaluate<Output> = dyn FnMut(&mut Context<'_>, i64) -> Result<Output>;

/// Computes a scalar or an instant vector at a time.
pub struct Node<Output>(Box<Evaluate<Output>>);

impl<Output> Node<Output> {
    pub fn new(evaluate: impl FnMut(&mut Context<'_>, i64) -> Result<Output> + 'static) -> Self {
        Self(Box::new(evaluate))
    }

    pub fn evaluate(&mut self, context: &mut Context<'_>, at_ms: i64) -> Result<Output> {
        context.budget.check_deadline()?;
        self.0(context, at_ms)
    }
}

pub(crate) fn evaluate_all(
    scalars: &mut [Node<f64>],
    context: &mut Context<'_>,
    at_ms: i64,
) -> Result<Vec<f64>> {
    scalars.iter_mut().map(|scalar| scalar.evaluate(context, at_ms)).collect()
}

/// The samples of one series in a range. Both ends belong to it, and it has at least one sample.
#[derive(Clone, Copy)]
pub struct Window<'samples> {
    pub samples: &'samples [Sample],
    pub start_ms: i64,
    pub end_ms: i64,
}

pub type Visitor<'visit> = dyn FnMut(LabelsId, Window<'_>) -> Result<()> + 'visit;

/// Computes a range vector one series at a time, since all of it might not fit in memory.
pub trait RangeNode {
    fn visit(
        &mut self,
        context: &mut Context<'_>,
        at_ms: i64,
        visitor: &mut Visitor<'_>,
    ) -> Result<()>;
}

pub struct Row {
    pub labels: LabelsId,
    pub samples: Vec<Sample>,
}

/// Collects the vectors of several steps.
#[derive(Default)]
pub struct Matrix {
    /// In the order in which the series first appeared.
    pub rows: Vec<Row>,
    positions: FxHashMap<LabelsId, usize>,
}

impl Matrix {
    pub fn append(&mut self, vector: &[Element], at_ms: i64, budget: &Budget) -> Result<()> {
        vector.iter().try_for_each(|&Element { labels, value }| {
            self.push(labels, Sample { at_ms, value }, budget)
        })
    }

    pub fn push(&mut self, labels: LabelsId, sample: Sample, budget: &Budget) -> Result<()> {
        let position = *self.positions.entry(labels).or_insert(self.rows.len());
        if position == self.rows.len() {
            budget.hold(ENTRY_BYTES + size_of::<Row>())?;
            self.rows.push(Row { labels, samples: Vec::new() });
        }
        let row = self.rows.get_mut(position).ok_or(Error::Internal)?;
        budget.grow(&mut row.samples, |samples| samples.push(sample))
    }
}

/// Members that are sorted into groups. They share one list, since there can be as many groups as series.
#[derive(Default)]
pub struct Groups<Member> {
    /// In the order in which the groups first appeared.
    heads: Vec<Head>,
    members: Vec<Member>,
}

#[derive(Clone)]
struct Head {
    labels: LabelsId,
    len: usize,
}

impl<Member> Groups<Member> {
    /// Takes each member with the labels of its group.
    pub fn new(labelled: impl Iterator<Item = Result<(LabelsId, Member)>>) -> Result<Self> {
        let mut heads: Vec<Head> = Vec::new();
        let mut positions = FxHashMap::default();
        let mut placed = Vec::with_capacity(labelled.size_hint().0);
        for member in labelled {
            let (labels, member) = member?;
            let position = *positions.entry(labels).or_insert(heads.len());
            match heads.get_mut(position) {
                Some(head) => head.len += 1,
                None => heads.push(Head { labels, len: 1 }),
            }
            placed.push((position, member));
        }
        placed.sort_by_key(|(position, _)| *position);
        Ok(Self { heads, members: placed.into_iter().map(|(_, member)| member).collect() })
    }

    /// The same groups, with each member replaced.
    pub fn map<Other>(&self, replace: impl FnMut(&Member) -> Other) -> Groups<Other> {
        Groups { heads: self.heads.clone(), members: self.members.iter().map(replace).collect() }
    }

    pub fn iter(&self) -> impl Iterator<Item = (LabelsId, &[Member])> {
        let mut rest = self.members.as_slice();
        self.heads.iter().map(move |head| {
            let members;
            (members, rest) = rest.split_at(head.len);
            (head.labels, members)
        })
    }

    /// Computes one value for each group.
    pub fn reduce(&self, compute: impl Fn(&[Member]) -> f64) -> Vector {
        self.iter().map(|(labels, members)| Element { labels, value: compute(members) }).collect()
    }
}

/// Fails if changing their labels has made two series alike.
pub(crate) fn require_distinct(vector: Vector) -> Result<Vector> {
    let mut seen = IdSet::default();
    let is_distinct = vector.iter().all(|element| seen.insert(element.labels));
    if is_distinct { Ok(vector) } else { Err(refuse_duplicates()) }
}

pub(crate) fn refuse_duplicates() -> Error {
    Error::Execution("vector cannot contain metrics with the same labelset".to_owned())
}
