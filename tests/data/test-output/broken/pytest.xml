<?xml version="1.0" encoding="utf-8"?><testsuites name="pytest tests"><testsuite name="pytest" errors="2" failures="3" skipped="1" tests="10" time="0.189" timestamp="2027-01-01T14:02:42.953727+00:00" hostname="vm">
<testcase classname="" name="tests.test_b" file="tests/test_b.py" time="0.000"><error message="collection failure"></error></testcase>
<testcase classname="tests.test_a.TestCart" name="test_empty" file="tests/base.py" line="1" time="0.000" />
<testcase classname="tests.test_a.TestCart" name="test_total[1]" file="tests/test_a.py" line="3" time="0.000" />
<testcase classname="tests.test_a.TestCart" name="test_total[a - b.c::d]" file="tests/test_a.py" line="3" time="0.001"><failure message="AssertionError: assert 'a - b.c::d' == 1"></failure></testcase>
<testcase classname="tests.test_a.TestCart" name="test_later" file="tests/test_a.py" line="5" time="0.000"><skipped type="pytest.skip" message="unconditional skip"></skipped></testcase>
<testcase classname="tests.test_a.Sizes" name="test_each" file="tests/test_a.py" line="8" time="0.001"><failure message="AssertionError: 2 != 1"></failure></testcase>
<testcase classname="tests.test_a" name="test_pay" file="tests/test_a.py" line="15" time="0.000"><failure message="assert 0"></failure></testcase>
<testcase classname="tests.test_a" name="test_pay" file="tests/test_a.py" line="15" time="0.000"><error message="failed on teardown with &quot;OSError&quot;"></error></testcase></testsuite></testsuites>
