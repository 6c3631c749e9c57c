//! The packing of queries into released types.

pub(crate) mod carrier;
