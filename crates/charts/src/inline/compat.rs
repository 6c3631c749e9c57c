//! The lanes that earlier releases drew leadership with. Reports that those releases published are
//! rebuilt with them.

pub(super) mod lanes;
